package io.lodestone.backup;

import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.compare.MemberAgreement;
import io.lodestone.compare.ScanPace;
import io.lodestone.repository.divergence.DivergedMember;
import io.lodestone.repository.divergence.Divergence.Stage;
import io.lodestone.repository.divergence.MemberFindings;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The result of comparing a cluster's members: by HashKV if all are small enough for it, and
 * otherwise by a scan of their keys. The leader's data count no more than any other member's.
 * Immutable.
 *
 * @param voters the ids of all voting members
 * @param agreeing the largest group with equal data; empty if nothing could be compared
 * @param differing the other members that were compared
 */
@NullMarked
record MemberVote(
    Set<Long> voters, List<MemberStatus> agreeing, List<MemberStatus> differing, long revision) {

  /** Compares at least two members; empty if it has no result. */
  private interface Method {
    Optional<MemberAgreement> compare(EtcdConnection cluster, List<MemberStatus> members)
        throws IOException, InterruptedException;
  }

  /**
   * Compares the members that have a leader, unless the policy forbids it.
   *
   * @param scan empty to compare nothing if that would take a scan
   */
  static MemberVote take(
      EtcdConnection cluster,
      ClusterSurvey survey,
      SourceHashPolicy policy,
      MemberFindings known,
      Optional<ScanPace> scan)
      throws IOException, InterruptedException {
    boolean hashable = policy.allowsHashing(survey);
    boolean allowed = policy.interval().isPresent() && (hashable || scan.isPresent());
    Method method =
        hashable
            ? MemberAgreement::byHashKv
            : (to, all) -> Optional.of(MemberAgreement.byScan(to, all, scan.orElseThrow()));
    List<MemberStatus> members = allowed ? survey.withLeader() : List.of();
    MemberVote vote = compare(cluster, method, survey.voterIds(), members);
    if (vote.differing.stream().allMatch(one -> known.excludes(one.id()))) {
      return vote;
    }
    // A new difference has to show twice. A member that is known to be wrong cannot cause a tie.
    return compare(
        cluster,
        method,
        survey.voterIds(),
        members.stream().filter(one -> vote.hasMajority() || !known.excludes(one.id())).toList());
  }

  /** Empty unless the hashes of their databases prove all members equal that have a leader. */
  static Optional<MemberVote> ofEqualDatabases(EtcdConnection cluster, ClusterSurvey survey)
      throws IOException, InterruptedException {
    Method method = MemberAgreement::byDatabaseHash;
    return Optional.of(compare(cluster, method, survey.voterIds(), survey.withLeader()))
        .filter(vote -> !vote.agreeing.isEmpty());
  }

  private static MemberVote compare(
      EtcdConnection cluster, Method method, Set<Long> voters, List<MemberStatus> members)
      throws IOException, InterruptedException {
    MemberVote none = new MemberVote(voters, List.of(), List.of(), 0);
    if (members.size() < 2) {
      return none;
    }
    return method
        .compare(cluster, members)
        .map(found -> new MemberVote(voters, found.agreeing(), found.differing(), found.revision()))
        .orElse(none);
  }

  /** The ids of the voters that were not compared, in hex. */
  List<String> leftOut() {
    return voters.stream()
        .filter(
            id ->
                Stream.concat(agreeing.stream(), differing.stream())
                    .noneMatch(one -> one.id() == id))
        .map(Long::toHexString)
        .sorted()
        .toList();
  }

  boolean isUnanimous() {
    return agreeing.size() == voters.size();
  }

  private boolean hasMajority() {
    return agreeing.size() > voters.size() / 2;
  }

  /**
   * Returns the findings after this vote.
   *
   * @param baseSeq the lineage's newest base when the vote began; 0 if it had none
   */
  MemberFindings applyTo(MemberFindings known, long baseSeq, Instant now) {
    List<DivergedMember> newlyOdd =
        differing.stream()
            .filter(one -> !known.excludes(one.id()))
            .map(Voters::asDiverged)
            .toList();
    MemberFindings next =
        known.excluding(known.excluded().stream().filter(this::staysExcluded).toList());
    if (!hasMajority()) {
      if (newlyOdd.isEmpty()) {
        return isDisputeOver(known) ? next.withMajority() : next;
      }
      return next.diverged(
          Stream.concat(agreeing.stream(), differing.stream()).map(Voters::asDiverged).toList(),
          Stage.NO_MAJORITY,
          now);
    }
    next =
        next.withMajority()
            .excluding(Stream.concat(next.excluded().stream(), newlyOdd.stream()).toList());
    if (!newlyOdd.isEmpty()) {
      next = next.diverged(newlyOdd, Stage.NEEDS_BASE, now);
    }
    return agreeing.size() + next.excluded().size() == voters.size()
        ? next.agreedAt(revision, baseSeq)
        : next;
  }

  /** A member is read again once it agrees with a majority, or is the only one left. */
  private boolean staysExcluded(DivergedMember member) {
    boolean healed =
        hasMajority()
            && agreeing.stream().anyMatch(one -> Voters.asDiverged(one).id().equals(member.id()));
    return isVoter(member) && voters.size() > 1 && !healed;
  }

  private boolean isDisputeOver(MemberFindings known) {
    return known.open().stream()
            .flatMap(open -> open.members().stream())
            .filter(this::isVoter)
            .count()
        < 2;
  }

  private boolean isVoter(DivergedMember member) {
    return voters.stream().map(Long::toHexString).anyMatch(member.id()::equals);
  }
}
