package io.lodestone.repository.divergence;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A part of a backup log that was written while members differed. It begins after the last
 * comparison in which they agreed, and ends with a base from the majority. Immutable.
 *
 * @param members those that differed from the majority; all of them if there was none
 * @param afterRevision the revision of that last comparison; 0 if there was none
 * @param afterBaseSeq the newest base at that comparison
 * @param untilBaseSeq the first base that can be trusted again; 0 until there is one
 */
public record Divergence(
    List<DivergedMember> members,
    Stage stage,
    Instant foundAt,
    long afterRevision,
    long afterBaseSeq,
    long untilBaseSeq) {
  /** How far the repair has come. */
  public enum Stage {
    NO_MAJORITY,
    NEEDS_BASE,
    REPAIRED,
    /** Repaired, and a person knows of the affected revisions. */
    ACCEPTED
  }

  public Divergence {
    members = List.copyOf(members);
    Objects.requireNonNull(stage);
    Objects.requireNonNull(foundAt);
  }

  /** Whether the end of the log is affected. */
  public boolean isOpen() {
    return untilBaseSeq == 0;
  }

  Divergence at(Stage next, long until) {
    return new Divergence(members, next, foundAt, afterRevision, afterBaseSeq, until);
  }

  boolean supplied(EntryHeader base) {
    return members.stream()
        .anyMatch(member -> member.id().equals(base.base().orElseThrow().memberId()));
  }

  /**
   * The revisions whose restore may return a diverged member's data. A base names its member. The
   * log does not, so all changes since the last agreement count.
   */
  public RangeSet<Long> affected(RecoveryPointIndex index) {
    RangeSet<Long> affected = TreeRangeSet.create();
    LogState previous = LogState.NOWHERE;
    for (RecoverableRange range : index.recoverable()) {
      EntryHeader base = range.base();
      // A restore starts from the newest base that is not later than its revision.
      affected.remove(Range.atLeast(base.state().revision()));
      long first = firstAffected(range, previous);
      if ((isOpen() || base.seq() < untilBaseSeq) && first <= range.end().revision()) {
        affected.add(Range.closedOpen(first, range.end().revision() + 1));
      }
      previous = range.end();
    }
    return affected;
  }

  private long firstAffected(RecoverableRange range, LogState previous) {
    LogState base = range.base().state();
    boolean synthesized = base.at().equals(previous.at());
    if (range.base().seq() > afterBaseSeq && (synthesized || supplied(range.base()))) {
      return Math.max(range.firstRevision(), Math.min(previous.revision() + 1, base.revision()));
    }
    return Math.max(base.revision(), afterRevision) + 1;
  }

  /** Names the members and the revisions. */
  public String describe(RangeSet<Long> affected) {
    String revisions =
        affected.asRanges().stream()
            .map(range -> range.lowerEndpoint() + " to " + (range.upperEndpoint() - 1))
            .collect(Collectors.joining(", "));
    return DivergedMember.describe(members)
        + (stage == Stage.NO_MAJORITY
            ? " had different data, with no majority, at "
            : " had diverged from the other members at ")
        + foundAt.truncatedTo(ChronoUnit.SECONDS)
        + "; the backup of "
        + (affected.isEmpty()
            ? "new revisions"
            : "revisions "
                + (isOpen() ? "from " + affected.span().lowerEndpoint() + " on" : revisions))
        + " may have wrong data";
  }
}
