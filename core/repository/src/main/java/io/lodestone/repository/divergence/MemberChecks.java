package io.lodestone.repository.divergence;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.notes.Notes;
import io.lodestone.repository.notes.SnapshotComparison;
import io.lodestone.repository.notes.SnapshotComparisons;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.point.RecoveryPointIndex;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the {@link MemberFindings} and the {@link PendingScan} of one lineage. Confined to one
 * thread.
 */
@NullMarked
public final class MemberChecks {
  private final EntryLog log;

  /** A point that may have a diverged member's data, and the sentence that says so. */
  public record Doubt(String text, boolean accepted) {}

  /** Everything that is stored about the members. */
  public record State(MemberFindings findings, Optional<PendingScan> pendingScan) {
    public static final State NONE = new State(MemberFindings.NONE, Optional.empty());
  }

  /** An object of its own, since earlier builds ignore findings that have an unknown field. */
  record ScanNote(Optional<PendingScan> pending) {}

  public MemberChecks(EntryLog log) {
    this.log = log;
  }

  public MemberFindings read() throws IOException {
    return storedFindings().orElse(MemberFindings.NONE);
  }

  private Optional<MemberFindings> storedFindings() throws IOException {
    return Notes.read(log.store(), log.names().check("members"), MemberFindings.class);
  }

  /** Looks for a scan only beside stored findings, which saves a single member the request. */
  public State readState() throws IOException {
    Optional<MemberFindings> findings = storedFindings();
    if (findings.isEmpty()) {
      return State.NONE;
    }
    return new State(
        findings.get(),
        Notes.read(log.store(), log.names().check("scan"), ScanNote.class)
            .flatMap(ScanNote::pending));
  }

  /** Records the scan that has no result yet, or that there is none. */
  public void setPendingScan(Optional<PendingScan> scan) throws IOException {
    if (scan.isPresent() && storedFindings().isEmpty()) {
      Notes.write(log.store(), log.names().check("members"), MemberFindings.NONE);
    }
    Notes.write(log.store(), log.names().check("scan"), new ScanNote(scan));
  }

  /**
   * Leaves out a scan that can still finish, since the copy would not learn of its result in time.
   */
  public State readForCopy(Instant now) throws IOException {
    State state = readState();
    return new State(state.findings(), state.pendingScan().filter(scan -> scan.isOverdue(now)));
  }

  /** Writes only what differs. */
  public void replaceWith(State state) throws IOException {
    State before = readState();
    if (!before.findings().equals(state.findings())) {
      Notes.write(log.store(), log.names().check("members"), state.findings());
    }
    if (!before.pendingScan().equals(state.pendingScan())) {
      setPendingScan(state.pendingScan());
    }
  }

  /** Accepts the repaired divergences, and a scan without a result. */
  public void accept() throws IOException {
    update(MemberFindings::accept);
    if (readState().pendingScan().isPresent()) {
      setPendingScan(Optional.empty());
    }
  }

  /** Changes the findings, and returns the result. Writes only if they differ. */
  @CanIgnoreReturnValue
  public MemberFindings update(UnaryOperator<MemberFindings> change) throws IOException {
    MemberFindings before = read();
    MemberFindings after = change.apply(before);
    if (!after.equals(before)) {
      Notes.write(log.store(), log.names().check("members"), after);
    }
    return after;
  }

  /**
   * Why a restore of a revision cannot be trusted; empty if it can.
   *
   * @param revision empty for the newest
   */
  public Optional<Doubt> doubt(OptionalLong revision) throws IOException {
    List<Divergence> divergences = read().divergences();
    if (divergences.isEmpty()) {
      return Optional.empty();
    }
    RecoveryPointIndex index = RecoveryPointIndex.read(log);
    long point = revision.orElseGet(index::newestRevision);
    return divergences.stream()
        .filter(one -> one.affected(index).contains(point))
        .reduce((older, newer) -> newer)
        .map(
            one ->
                new Doubt(
                    one.describe(one.affected(index)), one.stage() == Divergence.Stage.ACCEPTED));
  }

  /** The entry of the newest base; 0 if there is none. */
  public long newestBaseSeq() throws IOException {
    OptionalLong last = log.lastSeq();
    return last.isEmpty() ? 0 : log.header(last.getAsLong()).state().baseSeq();
  }

  /** Deletes the hashes that a diverged member may have given, which would fail a good backup. */
  public void dropSourceHashes(Divergence divergence) throws IOException {
    for (long revision : new SourceHashes(log).revisions()) {
      if (revision >= divergence.afterRevision()) {
        log.store().delete(log.names().sourceHash(revision));
      }
    }
  }

  /** Clears the part of a divergence that was found equal to the majority's snapshot. */
  public void applySnapshotComparison() throws IOException {
    Optional<SnapshotComparison> agreed = new SnapshotComparisons(log).read().agreed();
    if (agreed.isPresent()
        && read().divergences().stream()
            .anyMatch(one -> one.untilBaseSeq() == agreed.get().baseSeq())) {
      long snapshot = agreed.get().baseSeq();
      EntryHeader before = log.header(log.header(snapshot).base().orElseThrow().previousBaseSeq());
      update(known -> known.confirmed(before, snapshot));
    }
  }
}
