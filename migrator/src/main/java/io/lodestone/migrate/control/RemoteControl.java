package io.lodestone.migrate.control;

import io.lodestone.api.FailureText;
import io.lodestone.migrate.MigrationActivity;
import io.lodestone.migrate.MigrationDirectory;
import io.lodestone.migrate.MigrationDirectory.Lock;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.run.WaitNotice;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to the process that runs a migration, and reads its answers from the journal.
 * Immutable.
 */
public record RemoteControl(
    MigrationDirectory directory, MigrationListener listener, Duration leaseGrace) {
  private static final long POLL_MILLIS = 100;

  /**
   * Waits until the other process has carried the request out, and fails as it has.
   *
   * @return false if there is no such process, or if it has died without an answer
   */
  public boolean tryRequest(MigrationRequest request) throws IOException, InterruptedException {
    if (!isRunning()) {
      return false;
    }
    WaitNotice notice = WaitNotice.start(this::awaited);
    try (notice) {
      return awaitAnswer(request, directory.entriesIfBegun().size());
    }
  }

  private boolean awaitAnswer(MigrationRequest request, int earlierEntries)
      throws IOException, InterruptedException {
    boolean announced = request != MigrationRequest.CUTOVER;
    while (true) {
      // The other process answers before it withdraws a request or ends, so the journal is read
      // last.
      boolean pending = directory.isAsked(request);
      boolean running = isRunning();
      List<JournalEntry> entries = directory.entriesIfBegun();
      requireNoRefusal(request, entries.subList(earlierEntries, entries.size()));
      MigrationReport report = MigrationReport.of(entries);
      if (!announced && report.clientsMayMove()) {
        listener.opened(leaseGrace);
        announced = true;
      }
      if (!running && report.lastFailure().isPresent()) {
        throw JournaledFailure.of(entries.get(entries.size() - 1).facts(), request);
      }
      if (!running) {
        return report.state().outcome().isPresent();
      }
      if (isAnswered(request, report)) {
        return true;
      }
      if (!pending) {
        directory.ask(request); // also if a run that was just starting has dropped it
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private static void requireNoRefusal(MigrationRequest request, List<JournalEntry> entries) {
    for (JournalEntry entry : entries) {
      if (entry.event() == Event.REFUSED && entry.fact("request").equals(request.name())) {
        throw JournaledFailure.of(entry.facts(), request);
      }
    }
  }

  /** Whether a process that keeps running has carried the request out. */
  private static boolean isAnswered(MigrationRequest request, MigrationReport report) {
    return switch (request) {
      case CUTOVER ->
          report
              .state()
              .phase()
              .filter(phase -> phase == Phase.REVERSE_SYNC || phase == Phase.AWAIT_CLIENTS)
              .isPresent();
      case ROLLBACK, MERGE -> report.rollbackWaitedMillis().isPresent();
      case ABORT -> report.state().opened();
      case FINISH, FORCE_FINISH -> false;
    };
  }

  private boolean isRunning() throws IOException {
    Optional<Lock> free = directory.tryLock();
    if (free.isPresent()) {
      free.get().close();
    }
    return free.isEmpty();
  }

  private Optional<String> awaited() {
    String process = "the process that runs the migration";
    try {
      return Optional.of(directory.activity().map(MigrationActivity::waitingFor).orElse(process));
    } catch (IOException e) {
      return Optional.of(process + ": " + FailureText.reason(e));
    }
  }
}
