package io.lodestone.mvcc.rocks;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings a database that has just been opened up to the end of its {@link RedoLog}. */
final class RedoRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(RedoRecovery.class);

  private RedoRecovery() {}

  /**
   * Removes the log, if there is one, once the database has synced all of it. Fails if rows that
   * were on disk are in neither log.
   */
  static void run(Path directory, RocksDB db, BatchWriter writer) throws IOException {
    Path file = RedoLog.file(directory);
    List<EncodedBatch> batches = Files.exists(file) ? RedoLog.read(directory) : List.of();
    long stored = db.getLatestSequenceNumber();
    long copied = batches.isEmpty() ? -1 : Iterables.getLast(batches).lastSequence();
    new SyncedSequenceFile(directory).requireReached(Math.max(stored, copied));
    if (stored <= copied) {
      requireNoGap(file, stored, batches.get(0));
      // Also those that the database seems to have: it may have lost the end of one file of its
      // log, and kept the next. As one batch, so that a recovery that is cut off can be repeated.
      writer.writeDurably(EncodedBatch.concat(batches));
      logLost(copied - stored);
    }
    if (Files.exists(file)) {
      writer.sync();
      Files.delete(file);
    }
  }

  private static void requireNoGap(Path file, long stored, EncodedBatch first) {
    if (first.firstSequence() > stored + 1) {
      throw SyncedSequenceFile.lostRows(file, first.firstSequence() - stored - 1);
    }
  }

  private static void logLost(long rows) {
    if (rows > 0) {
      LOG.atInfo().addKeyValue("rows", rows).log("recovered the newest writes from the redo log");
    }
  }
}
