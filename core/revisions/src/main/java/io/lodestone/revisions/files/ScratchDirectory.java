package io.lodestone.revisions.files;

import com.google.common.io.Closer;
import io.lodestone.api.FailureText;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary directory that is deleted when it is closed. If a process is killed before that, its
 * directories remain. The next process that creates a temporary directory in the same parent
 * deletes them.
 *
 * <p>Abandoned directories are recognized by a lock file: the operating system releases its lock
 * when the owner dies. A directory without a lock file may belong to others, so it is kept. An
 * empty directory is also kept if its process died before it had created the lock file. The
 * directory's name contains an id of the process. With this id, a process recognizes its own
 * directories. It never opens their lock files, because closing such a file would release the lock.
 *
 * <p>Thread-safe.
 */
public final class ScratchDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);
  private static final String LOCK = "lodestone-in-use.lock";

  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  /** Random id of this process. */
  private static final String PROCESS =
      HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());

  private final Path parent;
  private final String purpose;

  /** The directories that were made; the last one is in use. */
  private final List<Locked> made = new ArrayList<>();

  private boolean closed;

  /** A directory, with its lock file and that file's identity. */
  private record Locked(Path path, FileChannel lock, Optional<Object> lockKey)
      implements Closeable {
    /** After a cleaner has deleted the directory, any user may create one of the same name. */
    boolean isIntact() throws IOException {
      try {
        return lockKey.isEmpty() || lockKey.equals(key(path.resolve(LOCK)));
      } catch (NoSuchFileException | AccessDeniedException e) {
        return false;
      }
    }

    @Override
    public void close() throws IOException {
      try (lock) {
        if (Files.exists(path)
            && (isIntact()
                || PrivateFiles.isThisUser(Files.getOwner(path, LinkOption.NOFOLLOW_LINKS)))) {
          deleteTree(path);
        }
      }
    }
  }

  private ScratchDirectory(Path parent, String purpose, Locked first) {
    this.parent = parent;
    this.purpose = purpose;
    made.add(first);
  }

  /** Makes a directory in the system's temporary directory. */
  public static ScratchDirectory create(String purpose) throws IOException {
    return create(Path.of(System.getProperty("java.io.tmpdir")), purpose);
  }

  /**
   * Makes a directory in {@code parent}, which is created if it does not exist. Before that,
   * deletes the directories that killed processes have left there.
   *
   * @param purpose the first part of the name, such as "drill"
   */
  public static ScratchDirectory create(Path parent, String purpose) throws IOException {
    return new ScratchDirectory(parent, purpose, make(parent, purpose));
  }

  private static Locked make(Path parent, String purpose) throws IOException {
    PrivateFiles.createDirectories(parent);
    deleteAbandoned(parent);
    Path path = Files.createTempDirectory(parent, purpose + "-" + PROCESS + "-");
    // The file is locked before it gets its name, so that no other process finds it unlocked.
    Path unnamed = path.resolve(LOCK + ".new");
    FileChannel lock =
        FileChannel.open(unnamed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try {
      FileLock unused = lock.lock();
      Files.move(unnamed, path.resolve(LOCK), StandardCopyOption.ATOMIC_MOVE);
      return new Locked(path, lock, key(path.resolve(LOCK)));
    } catch (IOException e) {
      // Some network file systems have no locks. Abandoned directories are kept there.
      LOG.atDebug().setCause(e).addKeyValue("directory", path).log("cannot be locked");
      return new Locked(path, lock, Optional.empty());
    }
  }

  private static Optional<Object> key(Path file) throws IOException {
    return Optional.ofNullable(
        Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).fileKey());
  }

  private static void deleteAbandoned(Path parent) throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, "*-*-*")) {
      for (Path directory : found) {
        boolean ours = directory.getFileName().toString().contains("-" + PROCESS + "-");
        if (!ours
            && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
            && isSafeToDelete(directory)) {
          deleteIfAbandoned(directory);
        }
      }
    }
  }

  /** Another user could swap a folder of their own for a link while root deletes its content. */
  private static boolean isSafeToDelete(Path directory) {
    try {
      return !isRootOn(directory) || ownerOf(directory) == 0;
    } catch (IOException e) {
      return false; // Its process has just deleted it.
    }
  }

  private static boolean isRootOn(Path path) {
    return IS_ROOT && path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static int ownerOf(Path path) throws IOException {
    return (int) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
  }

  /** Closes each folder that root has lent to another user, before it looks into that folder. */
  private static void takeBack(Path directory) throws IOException {
    if (ownerOf(directory) != 0) {
      Files.setAttribute(directory, "unix:uid", 0);
      Files.setAttribute(directory, "unix:mode", 0700);
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          takeBack(entry);
        }
      }
    }
  }

  /**
   * Deletes a directory if the process that made it was killed. A failure is only logged, so that
   * it does not prevent the actual work.
   */
  private static void deleteIfAbandoned(Path directory) {
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve(LOCK), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        FileLock lock = channel.tryLock()) {
      if (lock != null) {
        deleteTree(directory);
        LOG.atInfo()
            .addKeyValue("directory", directory)
            .log("deleted temporary files of a killed process");
      }
    } catch (NoSuchFileException e) {
      LOG.atDebug().addKeyValue("directory", directory).log("not one of ours, or gone already");
    } catch (AccessDeniedException e) {
      LOG.atDebug().addKeyValue("directory", directory).log("another user's");
    } catch (IOException | UncheckedIOException e) {
      LOG.atWarn()
          .setCause(e)
          .addKeyValue("directory", directory)
          .log("cannot delete temporary files of a killed process");
    }
  }

  /**
   * Deletes the lock file last. If this process is killed meanwhile, the next one still recognizes
   * the directory.
   */
  private static void deleteTree(Path directory) throws IOException {
    if (isRootOn(directory) && ownerOf(directory) == 0) {
      takeBack(directory);
    }
    Path lock = directory.resolve(LOCK);
    try (Stream<Path> tree = Files.walk(directory)) {
      List<Path> deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
      for (Path path : deepestFirst) {
        if (!path.equals(lock) && !path.equals(directory)) {
          BulkFiles.delete(path);
        }
      }
    }
    Files.deleteIfExists(lock);
    Files.deleteIfExists(directory);
  }

  public synchronized Path path() {
    return made.get(made.size() - 1).path();
  }

  /**
   * Returns the directory for a new file. If it has vanished, this makes another, with a new name.
   * Call it in a process that runs for days, since systemd deletes old temporary directories.
   */
  public synchronized Path existingPath() throws IOException {
    Locked last = made.get(made.size() - 1);
    if (!closed && !(Files.isDirectory(last.path()) && last.isIntact())) {
      made.add(make(parent, purpose));
      LOG.atInfo()
          .addKeyValue("directory", last.path())
          .log("a temporary directory has vanished; made a new one");
    }
    return path();
  }

  /** Deletes the directory with its content. A failure is only logged: the work is done. */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try (Closer all = Closer.create()) {
      made.forEach(all::register);
    } catch (IOException | UncheckedIOException e) {
      LOG.atWarn()
          .addKeyValue("directory", path())
          .addKeyValue("reason", FailureText.of(e))
          .log("cannot delete temporary files");
    }
  }
}
