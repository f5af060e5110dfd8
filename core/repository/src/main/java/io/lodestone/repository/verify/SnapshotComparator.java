package io.lodestone.repository.verify;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.notes.SnapshotComparison;
import io.lodestone.repository.notes.SnapshotComparisons;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compares the newest snapshot of a lineage with the base before it and the log after that base.
 * The snapshot came from a member's database and the log from a watch, so they are independent.
 *
 * <p>The snapshot is usually some revisions ahead of that log. Its later rows are left out, which
 * gives the state at the end of the log unless the snapshot is compacted past that. Used once.
 */
public final class SnapshotComparator {
  private static final long MEMORY_BYTES = 8 << 20;

  /** Lets the snapshot be found behind the bases that were synthesized from it. */
  private static final int NEWEST_RANGES = 4;

  private final EntryLog log;
  private final Path spoolDirectory;
  private final Clock clock;

  public SnapshotComparator(EntryLog log, Path spoolDirectory, Clock clock) {
    this.log = log;
    this.spoolDirectory = spoolDirectory;
    this.clock = clock;
  }

  /** Records the result. Empty if no snapshot can be compared that was not compared before. */
  public Optional<SnapshotComparison> compareNewest() throws IOException {
    SnapshotComparisons results = new SnapshotComparisons(log);
    long done = results.read().lastBaseSeq();
    AtomicInteger seen = new AtomicInteger();
    RecoveryPointIndex index =
        RecoveryPointIndex.read(
            log, range -> seen.incrementAndGet() >= NEWEST_RANGES || range.base().seq() <= done);
    List<RecoverableRange> ranges = index.recoverable();
    for (int i = ranges.size() - 1; i > 0 && ranges.get(i).base().seq() > done; i--) {
      if (canCompare(ranges.get(i - 1), ranges.get(i).base())) {
        SnapshotComparison result = compare(index, ranges.get(i - 1), ranges.get(i).base());
        results.add(result);
        return Optional.of(result);
      }
    }
    return Optional.empty();
  }

  /**
   * A synthesized base is no witness; it has the time of the log that it was made from. The base of
   * a prefix has no history, and numbers the changes of a revision in its own way.
   */
  private static boolean canCompare(RecoverableRange before, EntryHeader snapshot) {
    return before.cutBy().isEmpty()
        && before.silentFrom().isEmpty()
        && before.prefix().isEmpty()
        && (!snapshot.state().at().equals(before.end().at()) || isRolledForward(before, snapshot))
        && compactRevision(before, snapshot) <= before.end().revision();
  }

  /** Whether the snapshot was taken within the range, and got its later rows from that log. */
  private static boolean isRolledForward(RecoverableRange before, EntryHeader snapshot) {
    Instant captured = snapshot.base().orElseThrow().capturedAt();
    return snapshot.state().at().equals(before.end().at())
        && captured.isBefore(before.end().at())
        && captured.isAfter(before.base().state().at());
  }

  private static long compactRevision(RecoverableRange before, EntryHeader snapshot) {
    return Math.max(before.base().state().compactScheduled(), snapshot.state().compactScheduled());
  }

  private SnapshotComparison compare(
      RecoveryPointIndex index, RecoverableRange before, EntryHeader snapshot) throws IOException {
    long revision = before.end().revision();
    try (ScratchDirectory scratch = ScratchDirectory.create(spoolDirectory, "comparison");
        SpillingMap liveRows = new SpillingMap(scratch.path(), MEMORY_BYTES);
        LogStream logged =
            new LogStream(log, before.base().seq(), before.lastSeq(), Optional.empty(), false);
        LogStream witnessed =
            new LogStream(log, snapshot.seq(), snapshot.seq(), Optional.empty(), false)) {
      Optional<String> difference =
          new HistoryComparison(compactRevision(before, snapshot), liveRows)
              .findDifference(() -> nextRow(logged, revision), () -> nextRow(witnessed, revision));
      if (difference.isEmpty() && isRolledForward(before, snapshot)) {
        // The rows that were copied from the log prove nothing about it.
        Instant captured = snapshot.base().orElseThrow().capturedAt();
        return new SnapshotComparison(
            snapshot.seq(),
            before.firstRevision(),
            index.revisionWithin(before, captured),
            captured,
            clock.instant(),
            difference);
      }
      return new SnapshotComparison(
          snapshot.seq(),
          before.firstRevision(),
          revision,
          before.end().at(),
          clock.instant(),
          difference);
    }
  }

  /** Leaves out the row of a revision bump, which has no key. */
  static Optional<RevisionRecord> nextRow(LogStream items, long lastRevision) throws IOException {
    while (!Thread.currentThread().isInterrupted()) {
      StreamItem item = items.poll(RevisionStream.FOREVER).orElseThrow();
      if (item instanceof StreamItem.End) {
        return Optional.empty();
      }
      if (item instanceof RevisionRecord row && !row.value().isEmpty()) {
        return Optional.of(row).filter(found -> found.main() <= lastRevision);
      }
    }
    throw new InterruptedIOException("the comparison with a snapshot was interrupted");
  }
}
