package io.lodestone.restore.archive;

import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A snapshot as a plain file. Closing deletes the file if it was unpacked, and never the original.
 * Confined to one thread.
 */
public final class UnpackedSnapshot implements AutoCloseable {
  private final String name;
  private final Path file;
  private final SnapshotTime time;
  private final Optional<ScratchDirectory> scratch;

  UnpackedSnapshot(String name, Path file, SnapshotTime time, Optional<ScratchDirectory> scratch) {
    this.name = name;
    this.file = file;
    this.time = time;
    this.scratch = scratch;
  }

  /** Returns {@link SnapshotArchive#name} of the archive that it came from. */
  public String name() {
    return name;
  }

  /** Returns the database file, which must only be read. It may be damaged. */
  public Path file() {
    return file;
  }

  public SnapshotTime time() {
    return time;
  }

  @Override
  public void close() throws IOException {
    if (scratch.isPresent()) {
      scratch.get().close();
    }
  }
}
