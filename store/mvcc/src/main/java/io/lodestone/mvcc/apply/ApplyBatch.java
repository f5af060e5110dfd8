package io.lodestone.mvcc.apply;

import com.google.protobuf.ByteString;
import io.lodestone.auth.AuthRows;
import io.lodestone.mvcc.compaction.AcceptedCompaction;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.keyspace.AuthKeys;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.keyspace.HistoricalKeys;
import io.lodestone.mvcc.keyspace.IncompleteRevisionRollback;
import io.lodestone.mvcc.keyspace.KeysAtRevision;
import io.lodestone.mvcc.keyspace.NewestKeys;
import io.lodestone.mvcc.log.Change;
import io.lodestone.mvcc.log.ChangeCounts;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import io.lodestone.mvcc.size.BoltLeafPageSize;
import io.lodestone.mvcc.size.DatabaseSize;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects the changes of several log entries, and writes them to storage together. If an entry has
 * to read from storage (past revisions, the keys of a lease), the changes before it are written
 * first. Each write records the log index up to which it is complete, so a crash in between does no
 * harm.
 *
 * <p>An entry that changes very many keys is written in several parts ({@link #spill}), so that
 * memory does not depend on their number. Readers see only complete entries, since their read views
 * are taken after {@link #write}. If a crash or a full disk leaves an incomplete entry, {@link
 * IncompleteRevisionRollback} removes it.
 */
public final class ApplyBatch implements AuthRows {
  private static final int LARGE_BYTES = 4 << 20;

  private final RocksStore store;
  private final DatabaseSize size;
  private final Rows rows;
  private final WriteBatchBuilder batch;
  private final BatchOverlay keys;
  private final ChangeBuffer changes = new ChangeBuffer();
  private final List<AcceptedCompaction> compactions = new ArrayList<>();
  private AppliedState applied;
  private AppliedState written;

  /**
   * The pages of all rows that were added to the history, including those of an unfinished
   * revision.
   */
  private BoltLeafPageSize pages = BoltLeafPageSize.NONE;

  /** The same at {@link #appliedState}, and at {@link #written}. */
  private BoltLeafPageSize appliedPages = BoltLeafPageSize.NONE;

  private BoltLeafPageSize writtenPages = BoltLeafPageSize.NONE;
  private ChangeCounts counts = ChangeCounts.NONE;
  private boolean readsPrevious;
  private volatile boolean partlyWritten;
  private final LongAdder parts = new LongAdder();

  /** Whether rows of an incomplete entry are stored. Then the store must not be copied. */
  private boolean spilled;

  /** Whether these rows belong to an entry that has failed. */
  private boolean torn;

  private final Semaphore entryBoundary = new Semaphore(1);

  /**
   * @param headCacheBytes memory for the {@link HeadCache}
   */
  public ApplyBatch(
      RocksStore store, AppliedState applied, DatabaseSize size, long headCacheBytes) {
    this.store = store;
    this.size = size;
    this.rows = store.latest();
    this.batch = store.newMutations();
    this.keys =
        new BatchOverlay(new NewestKeys(rows), new HeadCache(rows, headCacheBytes), this::spill);
    this.applied = applied;
    this.written = applied;
  }

  /** The store's state after the entries applied so far. */
  public AppliedState appliedState() {
    return applied;
  }

  void advanceTo(AppliedState next) {
    applied = next;
    appliedPages = pages;
  }

  long revision() {
    return applied.revision();
  }

  /** The keys after the changes made so far. */
  KeysAtRevision keys() {
    return keys;
  }

  Optional<CurrentKeyValue> head(ByteString key) {
    return keys.get(key);
  }

  /** The version that a change of {@code key} replaces, as {@link #changed} needs it. */
  Optional<CurrentKeyValue> replaced(ByteString key) {
    return readsPrevious ? keys.get(key) : keys.metadata(key);
  }

  /** Sets whether the next changes are published with the rows that they replace. */
  public void readPrevious(boolean needed) {
    readsPrevious = needed;
  }

  /**
   * The heads of {@code keys}, in their order. Faster than single lookups if there are very many.
   * Stores the earlier changes of the entry first.
   */
  List<Optional<CurrentKeyValue>> heads(List<ByteString> keys) {
    spill();
    return this.keys.get(keys);
  }

  /** The keys at a revision below the current one, or at it before a transaction's own changes. */
  KeysAtRevision at(long revision) {
    if (revision > written.revision()) {
      throw new IllegalStateException(
          "revision " + revision + " is read, but only " + written.revision() + " is written");
    }
    return new HistoricalKeys(rows, revision);
  }

  /**
   * Stores the changes that the current entry has made so far, to free their memory. They count
   * only once the entry is complete. May wait for {@link #runBetweenEntries}.
   */
  void spill() {
    if (batch.isEmpty()) {
      return;
    }
    partlyWritten = true;
    if (!spilled) {
      entryBoundary.acquireUninterruptibly();
      spilled = true;
    }
    try {
      store(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    parts.increment();
  }

  /** The same, but only if the changes take much memory. */
  void spillIfLarge() {
    if (batch.sizeBytes() > LARGE_BYTES) {
      spill();
    }
  }

  /** How many parts of entries {@link #spill} has stored. Thread-safe. */
  public long partsWritten() {
    return parts.sum();
  }

  /** An action on the files of the store. */
  @FunctionalInterface
  public interface FileAction {
    void run() throws IOException;
  }

  /** Runs {@code action} while storage holds complete entries only. Thread-safe. */
  public void runBetweenEntries(FileAction action) throws IOException {
    entryBoundary.acquireUninterruptibly();
    try {
      action.run();
    } finally {
      entryBoundary.release();
    }
  }

  private void entriesAreComplete() {
    if (spilled) {
      spilled = false;
      entryBoundary.release();
    }
  }

  /** Makes everything applied so far readable from storage. Between entries only. */
  Rows settled() {
    if (!batch.isEmpty()) {
      partlyWritten = true;
      try {
        store(false);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return rows;
  }

  /** Like {@link #settled}, but only if {@code revision} is not in storage yet. */
  void settle(long revision) {
    if (revision > written.revision() && revision <= applied.revision()) {
      settled();
    }
  }

  void putHead(CurrentKeyValue current) {
    keys.put(current.key(), current);
    batch.put(ColumnFamily.HEAD, current.key(), current.stored());
  }

  void deleteHead(ByteString key) {
    keys.delete(key);
    batch.delete(ColumnFamily.HEAD, key);
  }

  /** Appends a row of the history. */
  void putRow(ByteString key, ByteString row) {
    batch.put(ColumnFamily.REVISIONS, key, row);
    pages = pages.plus((long) key.size() + row.size());
  }

  void put(ColumnFamily family, ByteString key, ByteString value) {
    batch.put(family, key, value);
  }

  void delete(ColumnFamily family, ByteString key) {
    batch.delete(family, key);
  }

  @Override
  public void put(Bucket bucket, ByteString key, ByteString value) {
    put(ColumnFamily.AUTH, AuthKeys.of(bucket, key), value);
  }

  @Override
  public void delete(Bucket bucket, ByteString key) {
    delete(ColumnFamily.AUTH, AuthKeys.of(bucket, key));
  }

  /** The size of the database with the changes made so far, as etcd counts it for the quota. */
  long sizeBytes() {
    return size.allocatedBytes(pages);
  }

  void changed(RevisionRecord record, Optional<CurrentKeyValue> previous) {
    changes.add(record, previous, readsPrevious);
  }

  /**
   * The changes since the last call, in order; empty if they were too many to keep, and have to be
   * read from the history.
   */
  public Optional<List<Change>> takeChanges() {
    return changes.take();
  }

  void countDeletion() {
    counts = counts.plusDeletion();
  }

  void countPut(long bytes) {
    counts = counts.plusPut(bytes);
  }

  /** The counts of changes since the last call. */
  public ChangeCounts takeCounts() {
    ChangeCounts taken = counts;
    counts = ChangeCounts.NONE;
    return taken;
  }

  void compacted(long revision) {
    compactions.add(new AcceptedCompaction(applied.compactRevision(), revision));
    advanceTo(applied.compactedAt(revision));
  }

  /** The compactions accepted since the last call, in order. */
  public List<AcceptedCompaction> takeCompactions() {
    List<AcceptedCompaction> taken = List.copyOf(compactions);
    compactions.clear();
    return taken;
  }

  /** When this returns, everything applied is stored; on disk, if {@code durably}. */
  public void write(boolean durably) throws IOException {
    store(durably);
    entriesAreComplete();
    partlyWritten = false;
  }

  /**
   * Whether storage may already have a part of an entry that is being applied. Then a view that was
   * taken before this call must not become visible. Thread-safe.
   */
  public boolean partlyWritten() {
    return partlyWritten;
  }

  private void store(boolean durably) throws IOException {
    applied.writeTo(batch);
    size.add(batch, applied.appliedIndex(), appliedPages);
    if (durably) {
      store.writeDurably(batch);
    } else {
      store.write(batch);
    }
    batch.clear();
    keys.clear();
    written = applied;
    writtenPages = appliedPages;
  }

  /**
   * Discards changes that could not be written. The batch then equals storage, except for the
   * beginning of an entry, which {@link #repair} removes.
   */
  public void rollBack() {
    torn = spilled;
    batch.clear();
    keys.rollBack();
    applied = written;
    appliedPages = writtenPages;
    pages = writtenPages;
    changes.rollBack(written.revision());
    compactions.removeIf(compaction -> compaction.revision() > written.compactRevision());
  }

  /**
   * Removes the rows that a failed entry has left in storage. To be called before anything is
   * applied.
   */
  public void repair() throws IOException {
    if (torn) {
      IncompleteRevisionRollback.to(store, written.revision(), store::write);
      torn = false;
      entriesAreComplete();
    }
  }

  /**
   * Changes that have not been passed to listeners yet. Beyond a limit of bytes they are dropped,
   * and listeners read them from the history. Confined to the apply thread.
   */
  private static final class ChangeBuffer {
    private static final long MAX_BYTES = 16 << 20;

    /** The memory for the objects of a change, besides its bytes. */
    private static final int OVERHEAD_BYTES = 200;

    private final List<Change> changes = new ArrayList<>();
    private long bytes;
    private boolean overflowed;

    /** {@code previous} is what the change replaces. */
    void add(RevisionRecord record, Optional<CurrentKeyValue> previous, boolean readsPrevious) {
      if (overflowed) {
        return;
      }
      Change change =
          new Change(
              record,
              previous.isPresent(),
              readsPrevious ? previous.map(CurrentKeyValue::record) : Optional.empty());
      bytes += OVERHEAD_BYTES + change.valueBytes();
      if (bytes > MAX_BYTES) {
        overflowed = true;
        changes.clear();
      } else {
        changes.add(change);
      }
    }

    /** Forgets changes after {@code revision}, which were not stored. */
    void rollBack(long revision) {
      changes.removeIf(change -> change.record().main() > revision);
    }

    /** The changes since the last call, in order; empty if they were too many to keep. */
    Optional<List<Change>> take() {
      Optional<List<Change>> taken =
          overflowed ? Optional.empty() : Optional.of(List.copyOf(changes));
      changes.clear();
      bytes = 0;
      overflowed = false;
      return taken;
    }
  }
}
