package io.lodestone.mvcc.rocks;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Locks a data directory, so that only one process can use it. If that process dies, the operating
 * system releases the lock.
 */
public final class DirectoryLock implements AutoCloseable {
  private static final String FILE = "lodestone.lock";

  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  /** The file that is held open while {@code directory} is in use. */
  public static Path file(Path directory) {
    return directory.resolve(FILE);
  }

  /**
   * Takes the lock, and makes the directory. Fails with a hint if another process, or this one, has
   * the lock.
   */
  public static DirectoryLock take(Path directory) throws IOException {
    PrivateFiles.claimDirectory(directory);
    FileChannel channel =
        PrivateFiles.open(file(directory), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return new DirectoryLock(channel);
      }
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw held(directory, e);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw held(directory, null);
  }

  private static LodestoneException held(Path directory, OverlappingFileLockException cause) {
    return new LodestoneException(
        "the data directory " + directory + " is in use by another store",
        "stop the process that holds it, or give this one its own directory",
        cause);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
