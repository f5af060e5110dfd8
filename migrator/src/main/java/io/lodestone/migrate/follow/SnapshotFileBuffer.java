package io.lodestone.migrate.follow;

import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.lockstep.SnapshotBuffer;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a snapshot of the source in a file while a migration replays it on a running destination,
 * since the snapshot has to be read twice.
 *
 * @param directory an existing directory that nothing else uses
 */
public record SnapshotFileBuffer(Path directory) implements SnapshotBuffer {
  private Path file() {
    return directory.resolve("base.db");
  }

  @Override
  public RevisionSink put() throws IOException {
    Files.deleteIfExists(file());
    return new SnapshotFileSink(file(), StoreImportOptions.EXACT);
  }

  @Override
  public RevisionStream take() throws IOException {
    return new SnapshotFileSource(file()).openAtBase(Reason.INITIAL);
  }
}
