package io.lodestone.restore.recover;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Holds a machine's journal and snapshots, and keeps a second recovery out. Confined to one thread.
 */
final class StateDirectory implements AutoCloseable {
  static final String PATH = "/var/lib/lodestone-recover";
  static final String EXPORTED = "survivor.db";

  /** A recovery whose connection broke finishes its step first. */
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(3);

  private static final long POLL_MILLIS = 200;
  private static final JsonMapper JSON =
      JsonMappers.withOptionalsAndTimes().enable(SerializationFeature.INDENT_OUTPUT).build();

  private final Path path;
  private final FileChannel lock;

  private StateDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  static StateDirectory open(Machine machine) throws IOException, InterruptedException {
    Path path = machine.resolve(PATH);
    FileChannel lock;
    try {
      Files.createDirectories(DurableFiles.parent(path));
      PrivateFiles.createDirectories(path);
      lock =
          PrivateFiles.open(
              path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (AccessDeniedException e) {
      throw new LodestoneException(
          "cannot write to " + PATH + " on " + machine.hostName(), "run the recovery as root", e);
    }
    try {
      awaitLock(lock, machine);
      return new StateDirectory(path, lock);
    } catch (IOException | InterruptedException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static void awaitLock(FileChannel lock, Machine machine)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
    while (lock.tryLock() == null) {
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            "another recovery is running on " + machine.hostName(),
            "wait for it to finish, or interrupt it");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  Path path() {
    return path;
  }

  /** The snapshot that another machine has sent. */
  Path received() {
    return path.resolve("received.db");
  }

  /** The snapshot of this machine's own member. */
  Path exported() {
    return path.resolve(EXPORTED);
  }

  Optional<Journal> journal() throws IOException {
    Path file = path.resolve("journal.json");
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      JsonNode tree = JSON.readTree(file.toFile());
      if (tree.path("version").asInt() > Journal.VERSION) {
        throw new UnsupportedFormatException(
            file + " has format version " + tree.path("version"),
            "use the release that wrote it, or a newer one");
      }
      return Optional.of(JSON.readValue(file.toFile(), Journal.class));
    } catch (JacksonException e) {
      throw new CorruptDataException(
          "the journal of the last recovery, " + file + ", is damaged",
          "move it away and recover again; the old data is in lodestone-recover-* in the"
              + " data directory",
          e);
    }
  }

  /** When this returns, the journal is on disk. */
  void write(Journal journal) throws IOException {
    DurableFiles.replace(path.resolve("journal.json"), JSON.writeValueAsString(journal));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
