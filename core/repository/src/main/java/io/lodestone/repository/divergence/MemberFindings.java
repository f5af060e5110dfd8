package io.lodestone.repository.divergence;

import io.lodestone.repository.divergence.Divergence.Stage;
import io.lodestone.repository.format.EntryHeader;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the comparisons of a cluster's members have found for one lineage. Immutable.
 *
 * @param agreedRevision the last revision at which all members but the excluded ones agreed
 * @param agreedBaseSeq the newest base at that time
 * @param excluded the members that the backup must not read
 * @param divergences the oldest first; only the last can be open
 */
public record MemberFindings(
    long agreedRevision,
    long agreedBaseSeq,
    List<DivergedMember> excluded,
    List<Divergence> divergences) {
  public static final MemberFindings NONE = new MemberFindings(0, 0, List.of(), List.of());

  private static final int MOST_DIVERGENCES = 32;

  public MemberFindings {
    excluded = List.copyOf(excluded);
    divergences =
        List.copyOf(
            divergences.subList(
                Math.max(0, divergences.size() - MOST_DIVERGENCES), divergences.size()));
  }

  public Optional<Divergence> open() {
    return divergences.stream().filter(Divergence::isOpen).findFirst();
  }

  public boolean needsBase() {
    return open().filter(one -> one.stage() == Stage.NEEDS_BASE).isPresent();
  }

  public boolean excludes(long memberId) {
    return excluded.stream().anyMatch(member -> member.id().equals(Long.toHexString(memberId)));
  }

  public Set<Long> excludedIds() {
    return excluded.stream()
        .map(member -> Long.parseUnsignedLong(member.id(), 16))
        .collect(Collectors.toUnmodifiableSet());
  }

  public MemberFindings agreedAt(long revision, long baseSeq) {
    return new MemberFindings(revision, baseSeq, excluded, divergences);
  }

  public MemberFindings excluding(List<DivergedMember> members) {
    return new MemberFindings(agreedRevision, agreedBaseSeq, members, divergences);
  }

  /** Opens a divergence, or adds the members to the one that is open. */
  public MemberFindings diverged(List<DivergedMember> members, Stage stage, Instant at) {
    Divergence since =
        open().orElse(new Divergence(List.of(), stage, at, agreedRevision, agreedBaseSeq, 0));
    List<DivergedMember> all =
        Stream.concat(since.members().stream(), members.stream()).distinct().toList();
    Divergence opened =
        new Divergence(all, stage, since.foundAt(), since.afterRevision(), since.afterBaseSeq(), 0);
    return new MemberFindings(
        agreedRevision,
        agreedBaseSeq,
        excluded,
        Stream.concat(divergences.stream().filter(one -> !one.isOpen()), Stream.of(opened))
            .toList());
  }

  /** A majority exists again, so a base can be taken from it. */
  public MemberFindings withMajority() {
    return map(one -> one.isOpen() ? one.at(Stage.NEEDS_BASE, 0) : one);
  }

  public MemberFindings repairedBy(long baseSeq) {
    return map(one -> one.isOpen() ? one.at(Stage.REPAIRED, baseSeq) : one);
  }

  /** Clears the range of base {@code before}, which was equal to the snapshot that repaired it. */
  public MemberFindings confirmed(EntryHeader before, long snapshotSeq) {
    return map(
        one ->
            one.untilBaseSeq() == snapshotSeq && !one.supplied(before)
                ? one.at(one.stage(), before.seq())
                : one);
  }

  /** An open divergence cannot be accepted: the backup would go on with wrong data. */
  public MemberFindings accept() {
    return map(one -> one.isOpen() ? one : one.at(Stage.ACCEPTED, one.untilBaseSeq()));
  }

  /** What still holds for the cluster's next timeline. */
  public MemberFindings forNextTimeline() {
    MemberFindings next = NONE.excluding(excluded);
    return open().map(one -> next.diverged(one.members(), one.stage(), one.foundAt())).orElse(next);
  }

  private MemberFindings map(UnaryOperator<Divergence> change) {
    return new MemberFindings(
        agreedRevision, agreedBaseSeq, excluded, divergences.stream().map(change).toList());
  }
}
