package io.lodestone.restore.state;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds a machine's journal and snapshots, and keeps a second recovery out. Confined to one thread.
 */
public final class StateDirectory implements AutoCloseable {
  /** A command that comes this soon after the end repeats one whose end nobody saw. */
  public static final Duration JUST_FINISHED = Duration.ofMinutes(10);

  public static final String PATH = "/var/lib/lodestone-recover";
  public static final String EXPORTED = "survivor.db";
  private static final String JOURNAL = "journal.json";
  private static final String REJOIN = "rejoin.json";
  private static final String REPLACE_FILES = "replace-files";

  /** A recovery whose connection broke finishes its step first. */
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(3);

  private static final Duration POLL = Duration.ofMillis(200);
  private static final JsonMapper JSON =
      JsonMappers.withOptionalsAndTimes()
          .addModule(Platforms.serviceTypes())
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  private final Path path;
  private final FileChannel lock;

  private StateDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  public static StateDirectory open(Machine machine, Scheduler time)
      throws IOException, InterruptedException {
    return open(machine, time, LOCK_TIMEOUT);
  }

  public static StateDirectory open(Machine machine, Scheduler time, Duration lockTimeout)
      throws IOException, InterruptedException {
    Path path = machine.resolve(PATH);
    FileChannel lock;
    try {
      RootFiles.createOpenDirectories(DurableFiles.parent(path));
      RootFiles.createDirectories(path);
      lock =
          RootFiles.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (AccessDeniedException e) {
      throw new LodestoneException(
          "cannot write to " + PATH + " on " + machine.hostName(), "run the recovery as root", e);
    }
    try {
      awaitLock(lock, machine, time, lockTimeout);
      return new StateDirectory(path, lock);
    } catch (IOException | InterruptedException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static void awaitLock(FileChannel lock, Machine machine, Scheduler time, Duration timeout)
      throws IOException, InterruptedException {
    Deadline deadline = time.deadlineAfter(timeout);
    while (lock.tryLock() == null) {
      if (deadline.hasPassed()) {
        throw new LodestoneException(
            "another recovery is running on " + machine.hostName(),
            "wait for it to finish, or interrupt it");
      }
      time.sleep(POLL);
    }
  }

  public Path path() {
    return path;
  }

  /** The snapshot that another machine has sent. */
  public Path received() {
    return path.resolve("received.db");
  }

  /** The snapshot of this machine's own member. */
  public Path exported() {
    return path.resolve(EXPORTED);
  }

  /** The tree with the files that the run of this name has replaced. */
  public Path replacedFiles(String aside) {
    return path.resolve(aside).resolve("replaced");
  }

  /** The folder that records which units the run of this name has enabled. */
  public Path enabledUnits(String aside) {
    return path.resolve(aside).resolve("enabled");
  }

  /** Records that a run replaces all files that differ, so that it also does when it is resumed. */
  public void recordReplacingFiles(String aside) throws IOException {
    RootFiles.replace(RootFiles.createDirectories(path.resolve(aside)).resolve(REPLACE_FILES), "");
  }

  public boolean isReplacingFiles(String aside) {
    return Files.exists(path.resolve(aside).resolve(REPLACE_FILES));
  }

  /**
   * Returns whether a recovery or rejoin has begun to stop services, and has not ended. Takes no
   * lock.
   */
  public static boolean isChanging(Machine machine) throws IOException {
    Path path = machine.resolve(PATH);
    return Files.isReadable(path)
        && (journalIn(path).filter(Journal::hasStoppedServices).isPresent()
            || rejoinJournalIn(path).filter(RejoinJournal::underWay).isPresent());
  }

  public Optional<Journal> journal() throws IOException {
    return journalIn(path);
  }

  private static Optional<Journal> journalIn(Path path) throws IOException {
    return read(
        path.resolve(JOURNAL), Journal.class, Journal.VERSION, JournalsOfVersion1::convertRecovery);
  }

  /** The last rejoin, unless a recovery came after it. */
  public Optional<RejoinJournal> rejoinJournal() throws IOException {
    return rejoinJournalIn(path);
  }

  private static Optional<RejoinJournal> rejoinJournalIn(Path path) throws IOException {
    return read(
        path.resolve(REJOIN),
        RejoinJournal.class,
        RejoinJournal.VERSION,
        JournalsOfVersion1::convertRejoin);
  }

  public void deleteRejoinJournal() throws IOException {
    RootFiles.deleteIfExists(path.resolve(REJOIN));
  }

  private static <T> Optional<T> read(
      Path file, Class<T> type, int version, Consumer<ObjectNode> fromVersion1) throws IOException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      JsonNode tree = JSON.readTree(Files.readAllBytes(file));
      if (tree.path("version").asInt() > version) {
        throw new UnsupportedFormatException(
            file + " has format version " + tree.path("version"),
            "use the release that wrote it, or a newer one");
      }
      if (!(tree instanceof ObjectNode journal)) {
        throw new JsonParseException("expected an object");
      }
      if (journal.path("version").asInt() == 1) {
        fromVersion1.accept(journal);
      }
      return Optional.of(JSON.treeToValue(tree, type));
    } catch (JacksonException | CharConversionException e) {
      throw new CorruptDataException(
          "the journal of the last recovery, " + file + ", is damaged",
          "move it away and recover again; the old data is in lodestone-recover-* in the"
              + " data directory",
          e);
    }
  }

  /** When this returns, the journal is on disk. */
  public void write(StepJournal<?, ?> journal) throws IOException {
    String name = journal instanceof RejoinJournal ? REJOIN : JOURNAL;
    RootFiles.replace(path.resolve(name), JSON.writeValueAsString(journal));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
