package io.lodestone.restore.swap;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Holds the locks that a running member has on its files: etcd's on its log, and a store's on its
 * lock files. The kernel keeps them across containers. Confined to one thread.
 *
 * <p>etcd also locks its database, but with flock(2), which Java cannot take.
 */
public final class DataLocks implements AutoCloseable {
  private static final int DEEPEST = 4;

  private final Closer channels = Closer.create();
  private final Set<Object> held = new HashSet<>();

  /** Locks the files in these trees. Fails with a hint if a member has one of them. */
  public void hold(List<Path> trees) throws IOException {
    for (Path tree : trees) {
      try (Stream<Path> files = Files.walk(tree, DEEPEST)) {
        for (Path file : files.filter(DataLocks::isLockedInUse).toList()) {
          lock(file);
        }
      }
    }
  }

  /** Returns whether a running member has locked a file in this tree. */
  public static boolean isInUse(Path tree) throws IOException {
    try (DataLocks locks = new DataLocks()) {
      locks.hold(Files.isDirectory(tree) ? InPlaceDirectory.content(tree) : List.of());
      return false;
    } catch (LodestoneException e) {
      return true; // That is the only refusal of hold.
    }
  }

  private static boolean isLockedInUse(Path file) {
    String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    return (name.endsWith(".wal") || name.endsWith(".lock") || name.equals("lock"))
        && Files.isRegularFile(file);
  }

  private void lock(Path file) throws IOException {
    FileChannel channel;
    try {
      if (!held.add(Files.readAttributes(file, BasicFileAttributes.class).fileKey())) {
        return;
      }
      channel = channels.register(FileChannel.open(file, StandardOpenOption.READ));
    } catch (FileSystemException e) {
      return; // No member runs on a file that a damaged disk does not open.
    }
    if (!tryLock(channel)) {
      throw new LodestoneException(
          "a running member has locked " + file + ", so its data stay where they are",
          "stop the member, and whatever starts it again; then run this again to resume");
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) != null;
    } catch (OverlappingFileLockException e) {
      return false; // The member is a store in this process.
    }
  }

  @Override
  public void close() throws IOException {
    channels.close();
  }
}
