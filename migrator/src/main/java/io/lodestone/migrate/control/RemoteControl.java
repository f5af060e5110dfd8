package io.lodestone.migrate.control;

import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.StoppedException;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationDirectory.Lock;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.run.WaitLog;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Sends requests to the process that runs a migration, and reads its answers from the journal.
 * Immutable.
 */
record RemoteControl(
    MigrationDirectory directory,
    MigrationListener listener,
    Duration leaseGrace,
    Scheduler scheduler) {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(4);

  /**
   * Waits until the other process has carried the request out, and fails as it has.
   *
   * @param stopped whether to stop waiting; the other process then goes on
   * @return false if there is no such process, or if it has died without an answer
   */
  boolean tryRequest(MigrationRequest request, Consent consent, BooleanSupplier stopped)
      throws IOException, InterruptedException {
    if (!isRunning()) {
      return false;
    }
    Answers answers = new Answers(request);
    WaitLog waits = new WaitLog();
    Deadline notice = scheduler.deadlineAfter(NOTICE_INTERVAL);
    while (true) {
      // The other process answers before it withdraws a request or ends, so the journal is read
      // last.
      boolean pending = directory.isAsked(request);
      boolean running = isRunning();
      answers.read();
      if (!running) {
        return answers.wasCarriedOut();
      }
      if (answers.isAnswered()) {
        return true;
      }
      if (stopped.getAsBoolean()) {
        throw new StoppedException("stopped waiting; the process that runs the migration goes on");
      }
      if (!pending) {
        directory.accept(consent);
        directory.ask(request); // also if a run that was just starting has dropped it
      }
      if (notice.hasPassed()) {
        notice = scheduler.deadlineAfter(NOTICE_INTERVAL);
        waits.log(awaited(), Stream.empty());
      }
      scheduler.sleep(POLL);
    }
  }

  /** Follows the journal from the time of a request. */
  private final class Answers {
    private final MigrationRequest request;
    private final int earlierEntries;
    private List<JournalEntry> entries;
    private Stage stage = Stage.PREPARING;
    private long bytes = -1;
    private boolean announced;

    Answers(MigrationRequest request) throws IOException {
      this.request = request;
      this.entries = directory.entriesIfBegun();
      this.earlierEntries = entries.size();
      this.announced = request != MigrationRequest.CUTOVER;
    }

    /** Fails if the request was refused. */
    void read() throws IOException {
      long size = Files.exists(directory.journalFile()) ? Files.size(directory.journalFile()) : 0;
      if (size == bytes) {
        return;
      }
      bytes = size;
      entries = directory.entriesIfBegun();
      Position position = Position.of(entries);
      stage = position.stage();
      for (JournalEntry entry : newEntries()) {
        if (entry.event() == Event.REFUSED && entry.fact("request").equals(request.name())) {
          throw JournaledFailure.of(entry.facts(), request);
        }
      }
      if (request == MigrationRequest.CUTOVER
          && (stage.awaitsReturn() || stage == Stage.ROLLED_BACK)) {
        StateChecks.requireNotOver(Stage.ROLLED_BACK);
      }
      if (!announced && position.clientsSent()) {
        listener.opened(leaseGrace);
        announced = true;
      }
    }

    private List<JournalEntry> newEntries() {
      return entries.subList(Math.min(earlierEntries, entries.size()), entries.size());
    }

    /** Whether a process that keeps running has carried the request out. */
    boolean isAnswered() {
      return switch (request) {
        case CUTOVER -> stage == Stage.SWITCHED && awaitsClients();
        case ROLLBACK, MERGE -> stage == Stage.RETURNED || stage == Stage.ROLLED_BACK;
        case ABORT -> !stage.isBeforeCutover();
        case FINISH, FORCE_FINISH -> false;
      };
    }

    private boolean awaitsClients() {
      return MigrationState.of(entries)
          .phase()
          .filter(phase -> phase == Phase.REVERSE_SYNC || phase == Phase.AWAIT_CLIENTS)
          .isPresent();
    }

    /** The same for a process that has ended. Fails as it has. */
    boolean wasCarriedOut() {
      List<JournalEntry> added = newEntries();
      if (!added.isEmpty() && added.get(added.size() - 1).event() == Event.FAILED) {
        throw JournaledFailure.of(added.get(added.size() - 1).facts(), request);
      }
      return StateChecks.isRollback(request) ? isAnswered() : stage.isFinal();
    }
  }

  private boolean isRunning() throws IOException {
    Optional<Lock> free = directory.tryLock();
    if (free.isPresent()) {
      free.get().close();
    }
    return free.isEmpty();
  }

  private String awaited() {
    String process = "the process that runs the migration";
    try {
      return directory.activity().map(MigrationActivity::waitingFor).orElse(process);
    } catch (IOException e) {
      return process + ": " + FailureText.reason(e);
    }
  }
}
