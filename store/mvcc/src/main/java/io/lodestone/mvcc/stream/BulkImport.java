package io.lodestone.mvcc.stream;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.mvcc.compaction.Compactor;
import io.lodestone.mvcc.compaction.FinishedCompactionMark;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.keyspace.CompleteHistoryMarker;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.keyspace.EngineFormat;
import io.lodestone.mvcc.keyspace.IncompleteRevisionRollback;
import io.lodestone.mvcc.keyspace.IndexKeys;
import io.lodestone.mvcc.keyspace.LeaseKeys;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.SortedBulkLoad;
import io.lodestone.mvcc.rocks.UnsortedBulkLoad;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import io.lodestone.mvcc.size.BoltLeafPageSize;
import io.lodestone.mvcc.size.DatabaseSize;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StoreImportOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Fills a new store with rows and their revisions. The rows of the key history arrive in order and
 * are written directly to SST files. The rows of the other column families are sorted in memory,
 * one full buffer at a time. Nothing is visible before the end. Confined to one thread.
 */
final class BulkImport implements AutoCloseable {
  private static final int BATCH_BYTES = 1 << 20;

  /**
   * A run of heads takes a fourth of the cache size, a run of the index a twelfth. There are two
   * runs of each.
   */
  private static final long HEADS_SHARE = 4;

  private static final long INDEX_SHARE = 12;

  private final RocksStore store;
  private final SortedBulkLoad history;
  private final UnsortedBulkLoad heads;
  private final UnsortedBulkLoad index;
  private final WriteBatchBuilder batch;
  private final Function<CurrentKeyValue, ByteString> head;
  private BoltLeafPageSize pages = BoltLeafPageSize.NONE;
  private boolean usesLeases;

  /**
   * @param head gives a live key's row in the {@code head} family
   */
  BulkImport(Path directory, RocksSettings settings, Function<CurrentKeyValue, ByteString> head)
      throws IOException {
    this.head = head;
    store = RocksStore.open(directory, settings);
    history = store.sortedLoad(ColumnFamily.REVISIONS);
    heads = unsorted(ColumnFamily.HEAD, settings.cacheBytes() / HEADS_SHARE);
    index = unsorted(ColumnFamily.INDEX, settings.cacheBytes() / INDEX_SHARE);
    batch = store.newMutations();
  }

  private UnsortedBulkLoad unsorted(ColumnFamily family, long runBytes) {
    return store.unsortedLoad(family, Math.toIntExact(runBytes));
  }

  void add(RevisionRecord row) throws IOException {
    history.put(row.rowKey(), row.value());
    pages = pages.plus((long) row.rowKey().size() + row.value().size());
    ByteString key = row.key();
    if (key.isEmpty()) {
      return;
    }
    ByteString indexKey = IndexKeys.of(key, row.main(), row.revision().sub());
    if (row.tombstone()) {
      index.put(indexKey, IndexKeys.TOMBSTONE);
      heads.delete(key);
    } else {
      CurrentKeyValue current = CurrentKeyValue.ofRow(row.value(), row.revision().sub());
      usesLeases |= current.lease() != 0;
      index.put(indexKey, ByteString.EMPTY);
      heads.put(key, head.apply(current));
    }
  }

  private void writeIfLarge() throws IOException {
    if (batch.sizeBytes() >= BATCH_BYTES) {
      write();
    }
  }

  private void write() throws IOException {
    if (!batch.isEmpty()) {
      store.writeUnlogged(batch);
      batch.clear();
    }
  }

  /**
   * Completes the store as of main revision {@code complete}, and deletes the rows after it. When
   * this returns, the store is on disk. With a bump, it continues after an empty row at the
   * revision bumped to, and everything before is compacted when an engine opens it.
   */
  void finish(long complete, boolean torn, NonKeyRows beside, StoreImportOptions rules)
      throws IOException {
    history.finish();
    heads.finish();
    index.finish();
    if (torn) {
      IncompleteRevisionRollback.to(store, complete, store::writeUnlogged);
    } else {
      DatabaseSize.write(batch, 0, pages);
    }
    attachLeases();
    beside.writeTo(batch, rules.leases());
    FinishedCompactionMark.write(batch, beside.compaction().finished());
    EngineFormat.mark(batch);
    AppliedState applied = appliedState(complete, beside, rules);
    applied.writeTo(batch);
    if (rules.omitsCompacted() && applied.compactRevision() > beside.compaction().finished()) {
      write();
      Compactor.compactOffline(store, applied.compactRevision());
    } else {
      CompleteHistoryMarker.set(batch);
      write();
    }
    store.flush();
  }

  private AppliedState appliedState(long complete, NonKeyRows beside, StoreImportOptions rules) {
    if (rules.bumpRevisions() == 0) {
      return new AppliedState(0, 0, complete, beside.compaction().scheduled());
    }
    long bumped = rules.startRevision(complete);
    RevisionRecord jump = new RevisionRecord(new Revision(bumped, 0), false, ByteString.EMPTY);
    batch.put(ColumnFamily.REVISIONS, jump.rowKey(), jump.value());
    return new AppliedState(0, 0, bumped, bumped);
  }

  private void attachLeases() throws IOException {
    if (!usesLeases) {
      return;
    }
    try (Cursor heads = store.latest().from(ColumnFamily.HEAD, ByteString.EMPTY)) {
      while (heads.next()) {
        CurrentKeyValue current = CurrentKeyValue.ofStored(heads.value(), store.latest());
        if (current.lease() != 0) {
          batch.put(
              ColumnFamily.LEASE_KEYS,
              LeaseKeys.of(current.lease(), current.key()),
              ByteString.EMPTY);
          writeIfLarge();
        }
      }
    }
    write();
  }

  @Override
  public void close() throws IOException {
    try (store;
        index;
        heads;
        history) {
      // All are closed, the store last.
    }
  }
}
