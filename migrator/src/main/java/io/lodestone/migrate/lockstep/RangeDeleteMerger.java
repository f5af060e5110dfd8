package io.lodestone.migrate.lockstep;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Merges many consecutive deletions of a revision into one range deletion, if that deletes the same
 * keys in the same order. As single deletions, they could exceed the size limit of a request.
 * Immutable.
 */
final class RangeDeleteMerger {
  /** Shorter runs stay single deletions, which need no further request to the destination. */
  static final int SHORTEST = 64;

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final LiveCount liveKeys;

  /** Counts the destination's keys in {@code [from, to)}, as they are before the revision. */
  interface LiveCount {
    long count(ByteString from, ByteString to) throws InterruptedException;
  }

  RangeDeleteMerger(LiveCount liveKeys) {
    this.liveKeys = liveKeys;
  }

  /**
   * The operations that make these changes.
   *
   * @param records may lack deletions within a run, as {@link RevisionChanges} leaves them out
   */
  List<TxnOperation> operations(List<RevisionRecord> records) throws InterruptedException {
    List<TxnOperation> operations = new ArrayList<>();
    for (int at = 0; at < records.size(); ) {
      int end = endOfRun(records, at);
      long deletions = end - at + leftOut(records, at, end);
      if (isRange(records, at, end, deletions)) {
        operations.add(TxnOperation.deleteAll(records.get(at).key(), records.get(end - 1).key()));
      } else if (deletions > end - at) {
        throw RevisionTxn.tooLarge(records.get(at).main());
      } else {
        records.subList(at, end).forEach(record -> operations.add(TxnOperation.of(record)));
      }
      at = end;
    }
    return operations;
  }

  /**
   * The index after the deletions in ascending order that begin at {@code start}, or after a single
   * put.
   */
  static int endOfRun(List<RevisionRecord> records, int start) {
    int end = start + 1;
    while (records.get(start).tombstone()
        && end < records.size()
        && records.get(end).tombstone()
        && ORDER.compare(records.get(end - 1).key(), records.get(end).key()) < 0) {
      end++;
    }
    return end;
  }

  /** How many deletions are missing between others, which shows in their sub revisions. */
  private static long leftOut(List<RevisionRecord> records, int start, int end) {
    long leftOut = 0;
    for (int i = start + 1; i < end; i++) {
      long step = records.get(i).revision().sub() - records.get(i - 1).revision().sub();
      leftOut += Math.max(0, step - 1);
    }
    return leftOut;
  }

  private boolean isRange(List<RevisionRecord> records, int start, int end, long deletions)
      throws InterruptedException {
    if (deletions < SHORTEST) {
      return false;
    }
    ByteString first = records.get(start).key();
    ByteString behind = TxnOperation.successor(records.get(end - 1).key());
    return !anyPut(records, first, behind) && liveKeys.count(first, behind) == deletions;
  }

  private static boolean anyPut(List<RevisionRecord> records, ByteString first, ByteString behind) {
    TreeSet<ByteString> puts = new TreeSet<>(ORDER);
    records.stream().filter(record -> !record.tombstone()).forEach(put -> puts.add(put.key()));
    return !puts.subSet(first, behind).isEmpty();
  }
}
