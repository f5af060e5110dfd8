package io.lodestone.mvcc.stream;

import io.lodestone.api.LodestoneException;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.RocksView;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Reads the data directory of an engine that is not running as a revision stream. The stream is a
 * base without later changes. Changes nothing in the directory. Thread-safe, but allows only one
 * stream at a time, because a stream locks the directory.
 */
public final class StoreSource implements RevisionSource {
  private static final RocksSettings SETTINGS = RocksSettings.serving(64 << 20);

  private final Path directory;

  public StoreSource(Path directory) {
    this.directory = directory;
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new LodestoneException(
          "there is no store in " + directory, "specify the data directory of a store");
    }
    Instant at = Files.getLastModifiedTime(directory).toInstant();
    RocksStore store = RocksStore.open(directory, SETTINGS);
    try {
      RocksView rows = store.view();
      return new BaseStream(
          rows,
          new BaseStart(StreamOrigin.UNKNOWN, at, reason),
          () -> {
            rows.release();
            store.close();
          });
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Starts with a base again, since a directory at rest does not know which history it holds. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAtBase(Reason.INITIAL);
  }
}
