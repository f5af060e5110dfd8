package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RestorePlan;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers that a drill of one lineage restored other data than the source had, since a later
 * drill without the source cannot see that. Confined to one thread.
 */
@NullMarked
public final class SourceMismatches {
  private final EntryLog log;

  /**
   * A difference between the backup and its source.
   *
   * @param revision at which they were compared
   * @param baseSeq the base that the drill restored
   * @param stateAt the log's time at the point that the drill restored
   */
  public record Mismatch(long revision, long baseSeq, Instant stateAt) {
    public Mismatch {
      Objects.requireNonNull(stateAt);
    }
  }

  /** Cleared by overwriting, which needs no permission to delete. */
  record Note(Optional<Mismatch> mismatch) {}

  public SourceMismatches(EntryLog log) {
    this.log = log;
  }

  public Optional<Mismatch> open() throws IOException {
    return Notes.read(log.store(), log.names().check("source"), Note.class).flatMap(Note::mismatch);
  }

  /** Records a mismatch, unless one of a later revision is open. */
  public void add(Mismatch found) throws IOException {
    if (open().filter(known -> known.revision() > found.revision()).isEmpty()) {
      write(Optional.of(found));
    }
  }

  /** Clears a mismatch, unless another drill has recorded a new one meanwhile. */
  public void clear(Mismatch resolved) throws IOException {
    if (open().equals(Optional.of(resolved))) {
      write(Optional.empty());
    }
  }

  /** Whether a restore's data descend from a snapshot that the source gave after the mismatch. */
  public boolean isReplacedIn(RestorePlan plan, Mismatch mismatch) throws IOException {
    for (RecoveryPointIndex.RecoverableRange range : RecoveryPointIndex.read(log).recoverable()) {
      EntryHeader base = range.base();
      if (base.seq() > mismatch.baseSeq()
          && base.seq() <= plan.baseSeq()
          && isSnapshotAfter(base, mismatch.stateAt())) {
        return true;
      }
    }
    return false;
  }

  /** A synthesized base has the time of the entry before it. */
  private boolean isSnapshotAfter(EntryHeader base, Instant time) throws IOException {
    Instant captured = base.base().orElseThrow().capturedAt();
    return captured.isAfter(time) && !captured.equals(log.header(base.seq() - 1).state().at());
  }

  private void write(Optional<Mismatch> mismatch) throws IOException {
    Notes.write(log.store(), log.names().check("source"), new Note(mismatch));
  }
}
