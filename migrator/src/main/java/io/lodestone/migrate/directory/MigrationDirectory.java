package io.lodestone.migrate.directory;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Manages the files that a migration keeps on disk, apart from the destination's data.
 *
 * <pre>{@code
 * journal            the events so far, see docs/formats/migration-journal.md
 * journal.reserve    space that the journal takes when the disk is full
 * lock               locked by the process that runs the migration
 * status.json        the progress that this process has written last
 * cutover.request    another process asks for the cutover
 * abort.request      another process asks to abort the migration
 * accept-*.request   another process accepts this harm
 * rollback.result    why a repeated rollback command has failed; empty once it has succeeded
 * source.db          the source's data in a cold migration
 * revoked-roles      the permissions of the source's roles before writes were stopped
 * hooks.log          the output of the user's commands
 * overwritten.jsonl  values of the source that a merging rollback has replaced
 * spool/  work/      temporary changes and snapshots; emptied by the next run
 * }</pre>
 */
public final class MigrationDirectory {
  private static final ObjectMapper JSON = JsonMappers.plain();

  /** The folder for changes of the source that wait. */
  public static final String SPOOL = "spool";

  private final Path path;
  private final Scheduler scheduler;

  public MigrationDirectory(Path path) {
    this(path, Scheduler.system());
  }

  /** A directory whose times come from {@code scheduler}. */
  public MigrationDirectory(Path path, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.path = path;
  }

  /** The lock of the one process that may write here. Closing releases it. */
  public interface Lock extends AutoCloseable {
    /** Opens the journal, to continue it. The caller closes it before this lock. */
    Journal journal() throws IOException;

    @Override
    void close() throws IOException;
  }

  /** Makes the directory if needed, and locks it; empty if another process has locked it. */
  public Optional<Lock> tryLock() throws IOException {
    PrivateFiles.claimDirectory(path);
    FileChannel channel =
        PrivateFiles.open(
            path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        return Optional.of(new LockedDirectory(channel));
      }
    } catch (OverlappingFileLockException e) {
      channel.close(); // another migration of this very process has it
      return Optional.empty();
    }
    channel.close();
    return Optional.empty();
  }

  public Lock lock() throws IOException {
    return tryLock()
        .orElseThrow(
            () ->
                new LodestoneException(
                        "another process is running the migration in " + path,
                        "let it continue, and watch its status")
                    .remediedBy(MigrationRemedy.STATUS));
  }

  private final class LockedDirectory implements Lock {
    private final FileChannel lock;

    LockedDirectory(FileChannel lock) {
      this.lock = lock;
    }

    @Override
    public Journal journal() throws IOException {
      return Journal.open(journalFile(), scheduler::now);
    }

    @Override
    public void close() throws IOException {
      lock.close();
    }
  }

  /** The journal's entries so far. Fails if no migration was begun in this directory. */
  public List<JournalEntry> entries() throws IOException {
    List<JournalEntry> entries = entriesIfBegun();
    if (entries.isEmpty()) {
      throw new LodestoneException(
              "no migration found in " + path,
              "if you have just started it, try again in a few seconds; otherwise check the directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
    return entries;
  }

  /** The journal's entries so far; none if no migration was begun in this directory. */
  public List<JournalEntry> entriesIfBegun() throws IOException {
    return Journal.read(journalFile());
  }

  /** The journal's file, which need not exist. */
  public Path journalFile() {
    return path.resolve("journal");
  }

  /** Leaves a request for the run that is under way, and returns at once. A new run drops it. */
  public void ask(MigrationRequest request) throws IOException {
    Files.write(path.resolve(request.fileName()), new byte[0]);
  }

  /** Tells the run that is under way which harms are accepted. A new run drops that. */
  public void accept(Consent consent) throws IOException {
    for (Harm.Kind kind : consent.accepted()) {
      Files.write(acceptance(kind), new byte[0]);
    }
  }

  /** Adds the harms that other processes have accepted. */
  public Consent withAccepted(Consent own) {
    Consent all = own;
    for (Harm.Kind kind : Harm.Kind.values()) {
      all = Files.exists(acceptance(kind)) ? all.and(kind) : all;
    }
    return all;
  }

  private Path acceptance(Harm.Kind kind) {
    return path.resolve("accept-" + kind.label() + ".request");
  }

  /**
   * Stores the result of a rollback command that has run without the lock, and so cannot be
   * journaled.
   *
   * @param failure empty if it has succeeded
   */
  public void recordRollbackCommand(Optional<String> failure) throws IOException {
    Path temporary = Files.writeString(path.resolve("rollback.result.new"), failure.orElse(""));
    Files.move(temporary, rollbackResult(), StandardCopyOption.ATOMIC_MOVE);
  }

  private Path rollbackResult() {
    return path.resolve("rollback.result");
  }

  /** Why the clients were not sent back after a rollback; empty once they were. */
  public Optional<String> failedRollbackCommand() throws IOException {
    return Files.exists(rollbackResult())
        ? Optional.of(Files.readString(rollbackResult())).filter(reason -> !reason.isEmpty())
        : Shortfalls.failedRollbackCommand(entriesIfBegun());
  }

  /** Why the clients were not sent to the side that takes the writes; empty once they were. */
  public Optional<Shortfall> failedSwitch() throws IOException {
    Optional<Shortfall> back =
        failedRollbackCommand()
            .map(
                reason ->
                    new Shortfall(
                        "the clients were not sent back to the source: " + reason,
                        "fix the cause, then roll back again, which repeats that step",
                        MigrationRemedy.ROLLBACK));
    return back.isPresent() ? back : Shortfalls.failedCutoverCommand(entriesIfBegun());
  }

  /** Returns the work that has failed, was skipped, or is not proved. */
  public List<Shortfall> shortfalls() throws IOException {
    List<Shortfall> all = new ArrayList<>(Shortfalls.of(entriesIfBegun()));
    failedSwitch().ifPresent(all::add);
    return all;
  }

  public boolean isAsked(MigrationRequest request) {
    return Files.exists(path.resolve(request.fileName()));
  }

  /** Deletes a request that has been answered. */
  public void withdraw(MigrationRequest request) throws IOException {
    Files.deleteIfExists(path.resolve(request.fileName()));
  }

  /** What the process that runs the migration is doing; empty if there is none. */
  public Optional<MigrationActivity> activity() throws IOException {
    return new ActivityFile(path, scheduler).read();
  }

  /**
   * The same, but only of a process that was alive after {@code time}. If it was killed just
   * before, this waits up to ten seconds.
   */
  public Optional<MigrationActivity> awaitActivityAfter(Instant time)
      throws IOException, InterruptedException {
    Optional<MigrationActivity> first = activity();
    Optional<MigrationActivity> latest = first;
    // Any change proves it too, since another machine's clock may be behind.
    while (latest.equals(first) && latest.filter(seen -> seen.at().isBefore(time)).isPresent()) {
      scheduler.sleep(Duration.ofMillis(100));
      latest = activity();
    }
    return latest;
  }

  /** What can go wrong unless the operator acts. */
  public List<String> warnings() throws IOException {
    Optional<MigrationActivity> activity = activity();
    if (activity.isPresent()) {
      return activity.get().warnings();
    }
    Position position = Position.of(entriesIfBegun());
    List<String> risks = new ArrayList<>();
    if (position.stage().live() == Stage.Live.CHANGING) {
      risks.add(position.describeWrites());
    }
    position.describeRisk().ifPresent(risks::add);
    return risks.isEmpty()
        ? List.of()
        : List.of(String.join("; ", risks) + "; resume the migration now");
  }

  /** Whether the migration was rolled back, and clients may still use the destination. */
  public boolean awaitsReturn() throws IOException {
    return Position.of(entriesIfBegun()).stage().awaitsReturn();
  }

  /** Deletes requests from before this run. */
  public void clearRequests() throws IOException {
    for (MigrationRequest request : MigrationRequest.values()) {
      Files.deleteIfExists(path.resolve(request.fileName()));
    }
    for (Harm.Kind kind : Harm.Kind.values()) {
      Files.deleteIfExists(acceptance(kind));
    }
  }

  public Path hooksLog() {
    return path.resolve("hooks.log");
  }

  /** The file with the source's data in a cold migration. It is complete, or does not exist. */
  public Path coldSource() {
    return path.resolve("source.db");
  }

  /** Makes an empty directory of this name. */
  public Path fresh(String name) throws IOException {
    Path directory = path.resolve(name);
    DurableFiles.deleteTree(directory);
    return PrivateFiles.createDirectories(directory);
  }

  public void write(MigrationStatus status) throws IOException {
    Path temporary = path.resolve("status.json.new");
    Files.write(temporary, JSON.writeValueAsBytes(status.toMap()));
    Files.move(
        temporary,
        path.resolve("status.json"),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** About how many bytes of the source's changes are on disk and not repeated yet. */
  public long spoolBytes() throws IOException {
    Tally tally = new Tally();
    Files.walkFileTree(path.resolve(SPOOL), tally);
    return tally.bytes;
  }

  /** Sums up files, some of which may be deleted meanwhile. */
  private static final class Tally extends SimpleFileVisitor<Path> {
    private long bytes;

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      bytes += attributes.size();
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException reason) throws IOException {
      if (!(reason instanceof NoSuchFileException)) {
        throw reason;
      }
      return FileVisitResult.CONTINUE;
    }
  }

  /** The numbers that the running process wrote last. */
  public Optional<MigrationStatus> status() throws IOException {
    try {
      return Optional.of(
          MigrationStatus.of(JSON.readTree(Files.readAllBytes(path.resolve("status.json")))));
    } catch (NoSuchFileException e) {
      return Optional.empty(); // nothing was replayed so far
    } catch (JsonProcessingException | CharConversionException | DateTimeParseException e) {
      return Optional.empty(); // the file is never synced, so a power loss may tear it
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
