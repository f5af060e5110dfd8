package io.lodestone.revisions.files;

import io.lodestone.api.FileFailures;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Publishes files and directories atomically: after a crash, they are either complete or absent.
 */
public final class DurableFiles {
  private DurableFiles() {}

  /** Fails if {@code target} exists already. */
  public static void requireAbsent(Path target) {
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new LodestoneException(
          target + " already exists",
          "choose another path, or move the existing data out of the way");
    }
  }

  /**
   * Gives {@code temporary}, whose content is on disk, its final name in the same directory. When
   * this returns, the name is on disk too.
   */
  public static void publish(Path temporary, Path target) throws IOException {
    requireAbsent(target);
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(parent(target));
  }

  /**
   * Gives a file the second name {@code target}, or throws {@link FileAlreadyExistsException}.
   * Unlike a rename, that never replaces a file that another process has just made.
   */
  public static void link(Path existing, Path target) throws IOException {
    try {
      Files.createLink(target, existing);
    } catch (FileSystemException e) {
      if (FileFailures.isUnsupported(e)) {
        throw new LodestoneException(
            "cannot create a hard link in " + parent(target),
            "choose a file system with hard links, such as ext4 or XFS: they keep two writers from replacing each other's files",
            e);
      }
      throw e;
    }
  }

  /**
   * Replaces the content of {@code file}. When this returns, the new content is on disk; a crash
   * before leaves the file as it was.
   *
   * @param attributes of the new file
   */
  public static void replace(Path file, String content, FileAttribute<?>... attributes)
      throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    Files.createFile(temporary, attributes);
    Files.writeString(temporary, content, StandardOpenOption.SYNC);
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    syncDirectory(parent(file));
  }

  /** Syncs the names in {@code directory} to disk. */
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Deletes {@code directory}, if it exists, with everything in it. */
  public static void deleteTree(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> tree = Files.walk(directory)) {
        for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(path);
        }
      }
    }
  }

  /** The directory that holds {@code path}. */
  public static Path parent(Path path) {
    Path absolute = path.toAbsolutePath();
    Path parent = absolute.getParent();
    return parent == null ? absolute : parent;
  }
}
