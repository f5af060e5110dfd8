package io.lodestone.mvcc.compaction;

import com.google.protobuf.ByteString;
import io.lodestone.mvcc.keyspace.IndexKeys;
import io.lodestone.mvcc.keyspace.RowKeys;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import io.lodestone.mvcc.size.BoltLeafPageSize;
import io.lodestone.mvcc.size.DatabaseSize;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;

/**
 * Deletes the rows that a compaction at revision {@code compact} makes superfluous: the {@link
 * SupersededVersions}, and the tombstones below {@code compact}. A tombstone exactly at {@code
 * compact} stays until the next compaction. Can be interrupted between any two batches, and
 * repeated: rows go oldest first, so a tombstone never goes before the put that it hides.
 */
final class CompactionDeleter {
  /** The number of rows read for a batch. It is small, so that a write does not wait long. */
  static final int ROWS_IN_BATCH = 1000;

  /** Makes a row key into the least key that sorts after it. */
  private static final ByteString AFTER = ByteString.copyFrom(new byte[1]);

  private final RocksStore store;
  private final DatabaseSize size;
  private final WriteBatchBuilder batch;
  private final SupersededVersions superseded;
  private final long finished;
  private final long compact;
  private final int rowsInBatch;
  private ByteString from = ByteString.EMPTY;
  private long removed;

  /** The sum of {@link BoltLeafPageSize#share} over the rows in the batch. */
  private long shares;

  /**
   * @param finished the revision of the previous compaction. It kept the deletions at that
   *     revision, which are removed now
   */
  CompactionDeleter(
      RocksStore store, DatabaseSize size, long finished, long compact, int rowsInBatch) {
    this.store = store;
    this.size = size;
    this.batch = store.newMutations();
    this.superseded =
        new SupersededVersions(store.latest(), compact, compact, SupersededVersions.MOST_BITMAPS);
    this.finished = finished;
    this.compact = compact;
    this.rowsInBatch = rowsInBatch;
  }

  long removed() {
    return removed;
  }

  /** Removes the next few rows; false if there are no more. */
  boolean step() throws IOException {
    int seen = 0;
    try (Cursor rows =
        store.latest().between(ColumnFamily.REVISIONS, from, RowKeys.firstOf(compact + 1))) {
      while (seen < rowsInBatch && rows.next()) {
        seen++;
        visit(rows);
      }
    }
    if (!batch.isEmpty()) {
      size.remove(batch, shares);
      batch.clear();
      shares = 0;
    }
    return seen == rowsInBatch;
  }

  /** Removes the cursor's row if it is superfluous, and skips old rows that are known to stay. */
  private void visit(Cursor rows) {
    ByteString rowKey = rows.key();
    RevisionRecord row = RevisionRecord.ofRow(rowKey, ByteString.EMPTY);
    if (row.tombstone() ? row.main() < compact : superseded.contains(row.revision())) {
      remove(RevisionRecord.ofRow(rowKey, rows.value()));
    }
    from = rowKey.concat(AFTER);
    if (row.main() < finished) {
      long next = Math.min(finished, superseded.noneBefore(row.main()));
      if (next > row.main()) {
        from = RowKeys.firstOf(next);
        rows.seek(from);
      }
    }
  }

  private void remove(RevisionRecord row) {
    ByteString key = row.key();
    if (!key.isEmpty()) {
      ByteString rowKey = row.rowKey();
      batch.delete(ColumnFamily.REVISIONS, rowKey);
      batch.delete(ColumnFamily.INDEX, IndexKeys.of(key, row.main(), row.revision().sub()));
      removed++;
      shares += BoltLeafPageSize.share((long) rowKey.size() + row.value().size());
    }
  }
}
