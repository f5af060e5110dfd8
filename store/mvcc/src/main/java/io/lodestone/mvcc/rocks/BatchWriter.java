package io.lodestone.mvcc.rocks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes batches to a database, and makes them durable: by a sync of RocksDB's log, or by the
 * {@link RedoLog} where that is open and can take them. Thread-safe.
 */
final class BatchWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);
  private static final long UNKNOWN = -1;

  /** With less free space than this, a sync expects that a concurrent write may fail. */
  private static final long LOW_SPACE_BYTES = 64 << 20;

  private final RocksDB db;
  private final Path directory;
  private final WriteOptions synced;
  private final WriteOptions unsynced;
  private final WriteOptions unlogged;
  private final SyncedSequenceFile syncedSequence;

  /** A sequence number that a batch in RocksDB's log has reached. */
  private final AtomicLong loggedSequence = new AtomicLong();

  /** Why a write has failed since a sync last found the log usable. */
  private final AtomicReference<Optional<RocksDBException>> writeFailure =
      new AtomicReference<>(Optional.empty());

  /** Each write shares this lock until it has recorded its failure. Taken after {@code this}. */
  private final ReadWriteLock writes = new ReentrantReadWriteLock();

  @GuardedBy("this")
  private Optional<RedoLog> redo = Optional.empty();

  /** The sequence number up to which rows are on disk, in one of the two logs. */
  @GuardedBy("this")
  private long durableSequence = UNKNOWN;

  BatchWriter(NativeResources natives, RocksDB db, Path directory) {
    this.db = db;
    this.directory = directory;
    this.syncedSequence = new SyncedSequenceFile(directory);
    this.synced = natives.add(new WriteOptions()).setSync(true);
    this.unsynced = natives.add(new WriteOptions());
    this.unlogged = natives.add(new WriteOptions()).setDisableWAL(true);
  }

  void write(EncodedBatch batch) throws IOException {
    long before = db.getLatestSequenceNumber();
    write(batch, unsynced);
    logged(before, batch);
  }

  private void logged(long before, EncodedBatch batch) {
    if (batch.rows() > 0) {
      loggedSequence.accumulateAndGet(before + batch.rows(), Math::max);
    }
  }

  void writeUnlogged(EncodedBatch batch) throws IOException {
    write(batch, unlogged);
  }

  /** When this returns, the batch is on disk, and so is every batch before it. */
  synchronized void writeDurably(EncodedBatch batch) throws IOException {
    long before = db.getLatestSequenceNumber();
    boolean copied =
        before == durableSequence
            && redo.isPresent()
            && redo.get().hasRoomFor(batch.bytes().length);
    durableSequence = UNKNOWN;
    write(batch, copied ? unsynced : synced);
    logged(before, batch);
    batch.setFirstSequence(before + 1);
    long after = db.getLatestSequenceNumber();
    // Other threads write without this lock, and what they write is not copied.
    boolean alone = after == batch.lastSequence();
    if (!copied) {
      syncedSequence.advance(batch.rows() > 0 ? batch.lastSequence() : 0);
      redo.ifPresent(RedoLog::restart);
      durableSequence = alone ? after : UNKNOWN;
      return;
    }
    if (!alone || !append(redo.get(), batch)) {
      syncWritten();
      redo.get().restart();
    }
    durableSequence = after;
  }

  /** Fails on a full disk only where the file system does not overwrite in place, as ZFS. */
  private static boolean append(RedoLog log, EncodedBatch batch) {
    try {
      log.append(batch);
      return true;
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("cannot write the redo log; syncing RocksDB's log instead");
      return false;
    }
  }

  /** Never reports a full disk, since the caller would take the batch for not written. */
  private void syncWritten() throws IOException {
    try {
      sync();
    } catch (DiskFullException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void write(EncodedBatch batch, WriteOptions options) throws IOException {
    try (WriteBatch rows = new WriteBatch(batch.bytes())) {
      writeRecordingFailure(rows, options);
    } catch (RocksDBException e) {
      throw failure("writing " + batch.bytes().length + " bytes", e);
    }
  }

  private void writeRecordingFailure(WriteBatch rows, WriteOptions options)
      throws RocksDBException {
    writes.readLock().lock();
    try {
      db.write(options, rows);
    } catch (RocksDBException e) {
      if (!RocksFailures.hidesEarlierFailure(e)) {
        writeFailure.set(Optional.of(e));
      }
      throw e;
    } finally {
      writes.readLock().unlock();
    }
  }

  /**
   * Syncs RocksDB's log. Writes continue meanwhile, unless the disk is nearly full: if one fails
   * just as the sync begins, RocksDB refuses all writes until it is reopened.
   */
  void sync() throws IOException {
    boolean exclusive = directory.toFile().getUsableSpace() < LOW_SPACE_BYTES;
    if (exclusive) {
      writes.writeLock().lock();
    }
    try {
      requireUsableLog();
      long logged = loggedSequence.get();
      db.syncWal();
      syncedSequence.advance(logged);
    } catch (RocksDBException e) {
      throw failure("syncing the log", e);
    } finally {
      if (exclusive) {
        writes.writeLock().unlock();
      }
    }
  }

  /**
   * Names the failed write's error where RocksDB hides it. That is never a {@link
   * DiskFullException}, which callers would retry in vain.
   */
  private IOException failure(String what, RocksDBException e) {
    Optional<RocksDBException> hidden =
        RocksFailures.hidesEarlierFailure(e) ? awaitWriteFailure() : Optional.empty();
    if (hidden.isEmpty()) {
      return RocksFailures.checked(what, e);
    }
    return new IOException(
        what + " failed: " + hidden.get().getMessage() + "; correct that, and restart",
        hidden.get());
  }

  private Optional<RocksDBException> awaitWriteFailure() {
    writes.writeLock().lock();
    try {
      return writeFailure.get();
    } finally {
      writes.writeLock().unlock();
    }
  }

  /**
   * Syncing a log after a failed write replaces RocksDB's error, such as a full disk, with "Writer
   * has previous error". An empty write fails with the original error until RocksDB has recovered.
   */
  private void requireUsableLog() throws RocksDBException {
    Optional<RocksDBException> failed = writeFailure.get();
    if (failed.isPresent()) {
      try (WriteBatch empty = new WriteBatch()) {
        db.write(unsynced, empty);
      }
      writeFailure.compareAndSet(failed, Optional.empty());
    }
  }

  synchronized void openRedoLog() throws IOException {
    if (redo.isEmpty()) {
      redo = Optional.of(RedoLog.create(directory));
      durableSequence = UNKNOWN;
    }
  }

  /** Syncs RocksDB's log, and removes the redo log. If that sync fails, the log stays open. */
  synchronized void removeRedoLog() throws IOException {
    if (redo.isPresent()) {
      sync();
      close();
      Files.deleteIfExists(RedoLog.file(directory));
    }
  }

  /** Leaves a redo log for the next {@link RedoRecovery}. */
  @Override
  public synchronized void close() throws IOException {
    Optional<RedoLog> open = redo;
    redo = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }
}
