package io.lodestone.replica;

import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.db.StreamingRowReader;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the first rows of a snapshot on a thread of its own while the rest is still being
 * downloaded. Used by one thread at a time.
 */
final class StreamingSnapshotImport implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StreamingSnapshotImport.class);

  /**
   * The pause between two imports. Some megabytes arrive meanwhile: smaller imports would cost
   * more.
   */
  private static final long PAUSE_MILLIS = 20;

  private final Path file;
  private final StreamingRowReader rows;
  private final EngineSink store;
  private final CountDownLatch complete = new CountDownLatch(1);
  private final CompletableFuture<Boolean> useful;
  private final AtomicLong importedRows = new AtomicLong();
  private boolean confirmed;
  private boolean taken;

  private StreamingSnapshotImport(Path file, StreamingRowReader rows, EngineSink store) {
    this.file = file;
    this.rows = rows;
    this.store = store;
    this.useful = CompletableFuture.supplyAsync(this::importAll, StreamingSnapshotImport::start);
  }

  private static void start(Runnable task) {
    BulkWork.thread("import-ahead", task).start();
  }

  /**
   * @param file has its two meta pages already
   * @param target where the store will be
   */
  static StreamingSnapshotImport begin(Path file, Path target) throws IOException {
    StreamingRowReader rows = StreamingRowReader.open(file);
    try {
      return new StreamingSnapshotImport(
          file, rows, new EngineSink(target, StoreImportOptions.EXACT));
    } catch (IOException | RuntimeException e) {
      rows.close();
      throw e;
    }
  }

  boolean isOf(Path snapshot) {
    return file.equals(snapshot);
  }

  /** Takes the next bytes that have arrived in the file. */
  void arrived(ByteBuffer bytes) {
    synchronized (rows) {
      rows.arrived(bytes);
    }
  }

  /**
   * Imports rows until the file is complete. Returns false if that has failed; the store is then
   * deleted, which frees disk space for the snapshot.
   */
  private boolean importAll() {
    try {
      while (!complete.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
        importArrived();
      }
      return true;
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.atInfo()
          .setCause(e)
          .log("the base is imported once it is complete, not while it arrives");
      release();
      return false;
    }
  }

  private void importArrived() throws IOException {
    ItemReader<RevisionRecord> arrived;
    synchronized (rows) {
      arrived = rows.next();
    }
    long count = 0;
    for (Optional<RevisionRecord> row = arrived.next(); row.isPresent(); row = arrived.next()) {
      store.acceptAhead(row.get());
      count++;
    }
    importedRows.addAndGet(count);
  }

  /** How many rows are in the store by now. */
  long importedRows() {
    return importedRows.get();
  }

  /**
   * The rows that the store lacks of the file, which is complete now. Empty if the rows in the
   * store are not the first ones of the file.
   */
  Optional<SnapshotFileSource> rest() throws IOException {
    complete.countDown();
    Optional<SnapshotFileSource> rest = useful.join() ? rows.rest() : Optional.empty();
    confirmed = rest.isPresent();
    return rest;
  }

  /**
   * The store, if {@link #rest} has found the rows that it lacks. The caller then has to close it.
   */
  Optional<EngineSink> take() {
    taken = confirmed;
    return taken ? Optional.of(store) : Optional.empty();
  }

  private void release() {
    try (rows) {
      if (!taken) {
        store.close();
      }
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("what was imported cannot be removed");
    }
  }

  @Override
  public void close() {
    complete.countDown();
    if (useful.join()) {
      release();
    }
  }
}
