package io.lodestone.migrate.lockstep;

import io.lodestone.revisions.RevisionRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the changes of one revision. Memory does not grow with its deletions, since one small
 * request can make millions of them. If they take more than 12 MiB, only the first and the last one
 * of each long run in key order are kept. Sent one by one, so many would exceed the limits of a
 * request. {@link RangeDeleteMerger} makes a range deletion of such a run; the sub revisions tell
 * it how many there were. Confined to one thread.
 */
final class RevisionChanges {
  private static final long MOST_BYTES = 12 << 20;

  /** The memory that a record takes in addition to its bytes. */
  private static final int OVERHEAD = 110;

  private final long mostBytes;
  private long limit;
  private List<RevisionRecord> records = new ArrayList<>();
  private long deletionBytes;
  private boolean complete = true;

  RevisionChanges() {
    this(MOST_BYTES);
  }

  /**
   * @param mostBytes the memory that deletions may take
   */
  RevisionChanges(long mostBytes) {
    this.mostBytes = mostBytes;
    this.limit = mostBytes;
  }

  void add(RevisionRecord record) {
    records.add(record);
    deletionBytes += deletionBytes(record);
    if (deletionBytes > limit) {
      int run = Integer.highestOneBit(records.size());
      while (run >= RangeDeleteMerger.SHORTEST && deletionBytes > mostBytes / 2) {
        shortenRuns(run);
        run /= 2;
      }
      // What is left are short runs. They are looked through again when they have doubled.
      limit = Math.max(mostBytes, 2 * deletionBytes);
    }
  }

  private static long deletionBytes(RevisionRecord record) {
    return record.tombstone() ? OVERHEAD + record.value().size() : 0;
  }

  /** Keeps only the first and the last deletion of each run of at least {@code length}. */
  private void shortenRuns(int length) {
    List<RevisionRecord> kept = new ArrayList<>();
    for (int at = 0; at < records.size(); ) {
      int end = RangeDeleteMerger.endOfRun(records, at);
      if (end - at >= length) {
        kept.add(records.get(at));
        kept.add(records.get(end - 1));
        complete = false;
      } else {
        kept.addAll(records.subList(at, end));
      }
      at = end;
    }
    records = kept;
    deletionBytes = records.stream().mapToLong(RevisionChanges::deletionBytes).sum();
  }

  /** The changes in order, perhaps without the deletions within long runs. */
  List<RevisionRecord> records() {
    return records;
  }

  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Whether {@link #records} has all changes. */
  boolean isComplete() {
    return complete;
  }
}
