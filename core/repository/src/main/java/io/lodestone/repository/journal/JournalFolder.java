package io.lodestone.repository.journal;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.Sha256;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place of one backup's journal. It is created at the first outage. Immutable.
 *
 * @param limitBytes how large the journal may grow
 */
@NullMarked
public record JournalFolder(Path path, ContentCipher cipher, long limitBytes) {
  private static final Logger LOG = LoggerFactory.getLogger(JournalFolder.class);
  private static final Pattern FILE_NAME = Pattern.compile("(\\d{9})\\.journal");

  /** Closing a second channel of a lock file would release this process's lock. */
  private static final Set<Object> LOCKED = ConcurrentHashMap.newKeySet();

  /**
   * Chooses the path. A service's temporary directories may be emptied at each restart, so its
   * state directory takes their place.
   *
   * @param backup the same for each run of a backup, and different for any other
   */
  public static Path locate(Path spoolDirectory, String backup, Map<String, String> environment) {
    String state = environment.getOrDefault("STATE_DIRECTORY", "").split(":", -1)[0];
    boolean temporary = spoolDirectory.startsWith("/tmp") || spoolDirectory.startsWith("/var/tmp");
    Path parent = temporary && !state.isEmpty() ? Path.of(state) : spoolDirectory;
    return parent.resolve(
        "lodestone-journal." + Sha256.of(ByteString.copyFromUtf8(backup)).hex().substring(0, 16));
  }

  /** Returns the folder that the same backup has in another spool directory. */
  public JournalFolder in(Path spoolDirectory) {
    return new JournalFolder(
        spoolDirectory.resolve(String.valueOf(path.getFileName())), cipher, limitBytes);
  }

  /** Logs a failure of this journal that the backup survives. */
  public void warn(Exception failure, String message) {
    LOG.atWarn()
        .addKeyValue("journal", path)
        .addKeyValue("reason", FailureText.reason(failure))
        .log(message);
  }

  /** Creates the folder and locks it; empty if another agent has the lock. */
  Optional<Closeable> tryLock() throws IOException {
    PrivateFiles.createDirectories(path);
    requireOwn();
    Object key =
        Objects.requireNonNullElse(
            Files.readAttributes(path, BasicFileAttributes.class).fileKey(), path);
    if (!LOCKED.add(key)) {
      return Optional.empty();
    }
    Closer lock = Closer.create();
    lock.<Closeable>register(() -> LOCKED.remove(key));
    boolean locked = false;
    try {
      FileChannel file =
          lock.register(
              PrivateFiles.open(
                  path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE));
      locked = file.tryLock() != null;
      return locked ? Optional.of(lock) : Optional.empty();
    } finally {
      if (!locked) {
        lock.close();
      }
    }
  }

  /** In a directory such as /tmp, any user could have prepared a folder of this name. */
  private void requireOwn() throws IOException {
    PosixFileAttributeView parent =
        Files.getFileAttributeView(DurableFiles.parent(path), PosixFileAttributeView.class);
    if (parent == null
        || !parent.readAttributes().permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
      return;
    }
    UserPrincipal owner = Files.getOwner(path, LinkOption.NOFOLLOW_LINKS);
    if (!PrivateFiles.isThisUser(owner)) {
      throw new IOException(path + " belongs to another user, " + owner.getName());
    }
  }

  /** Fails unless the disk has room for another block above its reserve. */
  void requireFreeSpace() throws IOException {
    DiskReserve.requireRoom(path, BulkFiles.STEP_BYTES);
  }

  JournalFile file(int number) {
    return new JournalFile(
        path.resolve(String.format(Locale.ROOT, "%09d.journal", number)), cipher);
  }

  /** The numbers of the files, in order. */
  List<Integer> list() throws IOException {
    if (!Files.isDirectory(path)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(path)) {
      return files
          .map(file -> FILE_NAME.matcher(String.valueOf(file.getFileName())))
          .filter(Matcher::matches)
          .map(name -> Integer.valueOf(name.group(1)))
          .sorted()
          .toList();
    }
  }

  /** Syncs each deletion, so that they keep their order and never free many blocks at once. */
  void delete(List<Integer> numbers) throws IOException {
    for (int number : numbers) {
      Files.deleteIfExists(file(number).path());
      DurableFiles.syncDirectory(path);
    }
  }

  /** Deletes the journal, unless another agent is using it. */
  public void clear() throws IOException {
    Optional<Closeable> locked = list().isEmpty() ? Optional.empty() : tryLock();
    if (locked.isPresent()) {
      Closeable lock = locked.get();
      try (lock) {
        delete(list());
      }
    }
  }
}
