package io.lodestone.mvcc.rocks;

import com.google.common.collect.Iterables;
import io.lodestone.api.TruncatedDataException;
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

  /** Removes the log, if there is one, once the database has synced all of it. */
  static void run(Path directory, RocksDB db, BatchWriter writer) throws IOException {
    Path file = RedoLog.file(directory);
    if (!Files.exists(file)) {
      return;
    }
    List<EncodedBatch> batches = RedoLog.read(directory);
    long stored = db.getLatestSequenceNumber();
    if (!batches.isEmpty() && stored <= Iterables.getLast(batches).lastSequence()) {
      requireNoGap(file, stored, batches.get(0));
      // Also those that the database seems to have: it may have lost the end of one file of its
      // log, and kept the next. As one batch, so that a recovery that is cut off can be repeated.
      writer.writeDurably(EncodedBatch.concat(batches));
      logLost(Iterables.getLast(batches).lastSequence() - stored);
    }
    writer.sync();
    Files.delete(file);
  }

  private static void requireNoGap(Path file, long stored, EncodedBatch first) {
    if (first.firstSequence() > stored + 1) {
      throw new TruncatedDataException(
          "the store in "
              + file.getParent()
              + " is incomplete: it lacks at least "
              + (first.firstSequence() - stored - 1)
              + " rows that were synced to disk",
          "check the disk, and restore from a backup into an empty directory; or delete "
              + file
              + " to go on without the newest writes",
          null);
    }
  }

  private static void logLost(long rows) {
    if (rows > 0) {
      LOG.atInfo().addKeyValue("rows", rows).log("recovered the newest writes from the redo log");
    }
  }
}
