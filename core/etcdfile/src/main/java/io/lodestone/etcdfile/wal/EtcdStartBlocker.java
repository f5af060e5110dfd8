package io.lodestone.etcdfile.wal;

import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps etcd 3.4 to 3.7 from starting on an incomplete data directory, by an empty WAL file. etcd
 * finds this file, but neither the beginning of a log nor a snapshot in it, and refuses to start.
 * Without the file, etcd would begin a new, empty member there.
 *
 * <p>The file has the name of a first WAL file that begins with entry 1. etcd itself never makes a
 * file of that name. So if a later run finds it, no etcd has started on this directory. Immutable.
 */
public record EtcdStartBlocker(Path walDirectory) {
  private static final String FILE = "0000000000000000-0000000000000001.wal";

  /**
   * Places the guard, and makes its directory and the one above it. When this returns, the guard is
   * on disk.
   */
  public void place() throws IOException {
    PrivateFiles.createDirectories(walDirectory);
    if (!isPlaced()) {
      PrivateFiles.createFile(file());
    }
    DurableFiles.syncDirectory(walDirectory);
    DurableFiles.syncDirectory(DurableFiles.parent(walDirectory));
  }

  public boolean isPlaced() {
    return Files.exists(file());
  }

  /** When this returns, the guard is deleted from the disk. */
  public void lift() throws IOException {
    Files.deleteIfExists(file());
    DurableFiles.syncDirectory(walDirectory);
  }

  public Path file() {
    return walDirectory.resolve(FILE);
  }
}
