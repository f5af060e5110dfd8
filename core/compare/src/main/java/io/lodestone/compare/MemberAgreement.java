package io.lodestone.compare;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Which voters of a cluster have the same data. The leader counts no more than any other member.
 * Each method takes at least two voters, reaches each through a connection to it alone, and fails
 * if one stops answering. Immutable.
 *
 * @param agreeing the largest group with equal data
 * @param differing the other voters that were compared
 * @param revision up to which they were compared
 * @param hashKv that of all voters, as etcdctl prints it; empty unless equal hashes were the proof
 */
public record MemberAgreement(
    List<MemberStatus> agreeing, List<MemberStatus> differing, long revision, OptionalLong hashKv) {
  public MemberAgreement {
    agreeing = List.copyOf(agreeing);
    differing = List.copyOf(differing);
  }

  /** Compares by HashKV, which halts each member for a moment. Empty without a quorum. */
  public static Optional<MemberAgreement> byHashKv(
      EtcdConnection cluster, List<MemberStatus> voters) throws IOException, InterruptedException {
    MemberComparison.Outcome outcome;
    try (Closer opened = Closer.create()) {
      outcome = new MemberComparison(connect(cluster, voters, opened), Optional.empty()).compare();
    }
    if (!outcome.quorum()) {
      return Optional.empty();
    }
    Collection<ComparisonResult> results = outcome.others().values();
    List<Endpoint> agreeing = new ArrayList<>(List.of(outcome.reference()));
    agreeing.addAll(Maps.filterValues(outcome.others(), ComparisonResult::equal).keySet());
    long revision = results.stream().mapToLong(ComparisonResult::revision).min().orElseThrow();
    OptionalLong hash =
        results.stream()
                .allMatch(one -> one.equal() && one.proof() == ComparisonResult.Proof.HASH_KV)
            ? OptionalLong.of(results.iterator().next().hashes().get(0).hash())
            : OptionalLong.empty();
    return Optional.of(of(voters, agreeing, revision, hash));
  }

  /** Compares the current keys by a {@link MemberScan}, which halts no member. */
  public static MemberAgreement byScan(
      EtcdConnection cluster, List<MemberStatus> voters, ScanPace pace)
      throws IOException, InterruptedException {
    try (Closer opened = Closer.create()) {
      MemberScan.Outcome scan = MemberScan.compare(connect(cluster, voters, opened), pace);
      return of(voters, scan.agreeing(), scan.revision(), OptionalLong.empty());
    }
  }

  /** Empty unless {@link DatabaseHashes} prove all voters equal. */
  public static Optional<MemberAgreement> byDatabaseHash(
      EtcdConnection cluster, List<MemberStatus> voters) throws IOException, InterruptedException {
    try (Closer opened = Closer.create()) {
      return DatabaseHashes.agreedRevision(connect(cluster, voters, opened)).stream()
          .mapToObj(
              revision -> new MemberAgreement(voters, List.of(), revision, OptionalLong.empty()))
          .findAny();
    }
  }

  private static List<EtcdConnection> connect(
      EtcdConnection cluster, List<MemberStatus> voters, Closer opened) {
    List<EtcdConnection> members = new ArrayList<>();
    for (MemberStatus voter : voters) {
      EtcdConnection member = cluster.pinned(voter.endpoint(), voter.id());
      opened.register(member::close);
      members.add(member);
    }
    return members;
  }

  private static MemberAgreement of(
      List<MemberStatus> voters, List<Endpoint> agreeing, long revision, OptionalLong hashKv) {
    return new MemberAgreement(
        voters.stream().filter(one -> agreeing.contains(one.endpoint())).toList(),
        voters.stream().filter(one -> !agreeing.contains(one.endpoint())).toList(),
        revision,
        hashKv);
  }
}
