package io.lodestone.restore.root;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/**
 * An open file or folder, with a path below {@code /proc/self/fd} that leads to it whatever is
 * renamed. Unlike a {@code SecureDirectoryStream}, that path can create folders and links, and any
 * library can write to it.
 *
 * <p>Java does not tell a descriptor's number. So this opens it for reading with {@code O_DSYNC},
 * which nothing else does, and looks for that flag. Thread-safe.
 */
final class Descriptor implements Closeable {
  private static final int O_DSYNC = 010000;
  private static final int ACCESS_MODE = 03;
  private static final String FLAGS = "flags:";

  /** The paths of the open instances. Its lock is held while one is opened or closed. */
  private static final Set<Path> OPEN = new HashSet<>();

  private final FileChannel channel;
  private final Path path;

  private Descriptor(FileChannel channel, Path path) {
    this.channel = channel;
    this.path = path;
  }

  /** Opens a folder. Fails if the last name of the path is a link. */
  static Descriptor ofFolder(Path folder) throws IOException {
    // With the dot, the kernel opens no pipe or device that has taken the folder's place.
    return open(folder.resolve("."), folder);
  }

  /** Opens a regular file. Fails if the last name of the path is a link. */
  static Descriptor ofFile(Path file) throws IOException {
    Descriptor opened = open(file, file);
    if (!Files.isRegularFile(opened.path)) {
      opened.close();
      throw Entry.changed(file);
    }
    return opened;
  }

  private static Descriptor open(Path way, Path name) throws IOException {
    synchronized (OPEN) {
      FileChannel channel =
          FileChannel.open(
              way, StandardOpenOption.READ, StandardOpenOption.DSYNC, LinkOption.NOFOLLOW_LINKS);
      try {
        Path path = findOpen(name);
        OPEN.add(path);
        return new Descriptor(channel, path);
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    }
  }

  /** Finds nothing if a link was followed, since a link has another inode than its target. */
  private static Path findOpen(Path name) throws IOException {
    Object key = Entry.at(name).key();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path candidate : all) {
        if (!OPEN.contains(candidate) && isMarked(candidate, key)) {
          return candidate;
        }
      }
    }
    throw Entry.changed(name);
  }

  private static boolean isMarked(Path candidate, Object key) {
    try {
      Path info = Path.of("/proc/self/fdinfo").resolve(candidate.getFileName());
      return hasKey(candidate, key)
          && Files.readAllLines(info).stream()
              .filter(line -> line.startsWith(FLAGS))
              .map(line -> Integer.parseInt(line.substring(FLAGS.length()).strip(), 8))
              .anyMatch(flags -> (flags & (O_DSYNC | ACCESS_MODE)) == O_DSYNC)
          && hasKey(candidate, key);
    } catch (IOException e) {
      return false; // Another thread has closed it since it was listed, so it is not ours.
    }
  }

  private static boolean hasKey(Path candidate, Object key) throws IOException {
    return key.equals(Files.getAttribute(candidate, "fileKey"));
  }

  /** Returns the path, which is itself a link, and is valid until this is closed. */
  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    synchronized (OPEN) {
      if (channel.isOpen()) {
        OPEN.remove(path);
        channel.close();
      }
    }
  }
}
