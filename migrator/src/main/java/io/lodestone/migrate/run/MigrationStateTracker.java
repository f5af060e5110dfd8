package io.lodestone.migrate.run;

import io.lodestone.migrate.AbortedException;
import io.lodestone.migrate.MigrationActivity;
import io.lodestone.migrate.MigrationDirectory;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.StoppedException;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the current phase of a migration: writes the journal, calls the listener, and handles
 * requests of other processes to stop, abort or cut over.
 */
public final class MigrationStateTracker {
  private static final Logger log = LoggerFactory.getLogger(MigrationStateTracker.class);

  /** These mostly take little longer than a log line, for which writers would wait. */
  private static final Set<Phase> BRIEF =
      Set.of(Phase.DRAIN, Phase.ALIGN, Phase.CONSISTENCY_CHECK, Phase.HANDOVER);

  private final Journal journal;
  private final MigrationDirectory directory;
  private final MigrationListener listener;
  private volatile Phase phase = Phase.PREFLIGHT;
  private volatile boolean stopped;
  private volatile String awaited = "the source to answer";
  private volatile boolean idle;
  private volatile String announced = "";
  private volatile Supplier<Optional<RemainingClients>> clients = Optional::empty;
  private volatile Optional<MigrationActivity.RollbackForecast> rollback = Optional.empty();

  public MigrationStateTracker(
      Journal journal, MigrationDirectory directory, MigrationListener listener) {
    this.journal = journal;
    this.directory = directory;
    this.listener = listener;
  }

  public Journal journal() {
    return journal;
  }

  /** The current phase. May be called from any thread. */
  public Phase phase() {
    return phase;
  }

  public void enter(Phase next) throws IOException {
    phase = next;
    waitFor(subjectOf(next));
    Map<String, String> facts = Map.of("phase", next.name());
    if (next == Phase.CUTOVER) {
      journal.record(Event.ENTERED, facts); // from here on an abort could lose writes
    } else {
      journal.note(Event.ENTERED, facts);
    }
    log.atLevel(BRIEF.contains(next) ? Level.DEBUG : Level.INFO)
        .addKeyValue("phase", next)
        .log("starting a phase");
    listener.entered(next);
  }

  public void publish(MigrationStatus status) throws IOException {
    directory.write(status);
    listener.progress(status);
  }

  /** Only writes the numbers, since the listener expects none after the cutover. */
  public void store(MigrationStatus status) throws IOException {
    directory.write(status);
  }

  public void opened(Duration leaseGrace) {
    listener.opened(leaseGrace);
  }

  /**
   * Fails if somebody has asked to stop or abort. To be called often by long steps before the
   * cutover.
   */
  public void checkRequests() {
    checkStopRequest();
    if (directory.isAsked(MigrationRequest.ABORT)) {
      throw new AbortedException();
    }
  }

  /** Fails if somebody has asked to stop. To be called often by long steps after the cutover. */
  public void checkStopRequest() {
    if (stopped) {
      throw new StoppedException();
    }
  }

  public boolean isAsked(MigrationRequest request) {
    return directory.isAsked(request);
  }

  /** Asks the migration to stop. May be called from any thread. */
  public void stop() {
    stopped = true;
  }

  private static String subjectOf(Phase phase) {
    return switch (phase) {
      case PREFLIGHT -> "the checks of both sides";
      case WATCH_SOURCE, SEED -> "the source's data to be copied";
      case CATCH_UP, STEADY, DRAIN -> "the destination to catch up";
      case FENCE -> "the source to stop its writers";
      case LATE_SEED -> "the destination's data to be completed";
      case ALIGN -> "the destination's leases and compaction";
      case CONSISTENCY_CHECK -> "the comparison of both sides";
      case HANDOVER -> "the destination to elect a leader";
      case CUTOVER -> "the cutover command";
      case REVERSE_SYNC, AWAIT_CLIENTS, DONE -> "the clients to move";
      case REMOVE_MEMBERS -> "the old members to be removed";
    };
  }

  /** Sets what the run waits for. It is logged every few seconds. */
  public void waitFor(String subject) {
    awaited = subject;
    idle = false;
  }

  /** Sets what the run expects of a person. That can take days, so it is logged once. */
  public void idleUntil(String subject) {
    awaited = subject;
    idle = true;
  }

  /** What to log now. A wait for a person is returned only once. */
  public Optional<String> takeNotice() {
    String subject = awaited;
    boolean repeated = idle && subject.equals(announced);
    announced = subject;
    return repeated ? Optional.empty() : Optional.of(subject);
  }

  /** Adds the remaining clients to the activity. Another thread calls {@code current}. */
  public void showClients(Supplier<RemainingClients> current) {
    clients = () -> Optional.of(current.get());
  }

  /** May be called from any thread. */
  public void showRollback(Optional<MigrationActivity.RollbackForecast> forecast) {
    rollback = forecast;
  }

  MigrationActivity activity() {
    return new MigrationActivity(Instant.now(), awaited, clients.get(), rollback);
  }

  /** Sleeps for one round of a waiting loop. Fails if the run is to stop. */
  public void pause() throws InterruptedException {
    checkStopRequest();
    TimeUnit.MILLISECONDS.sleep(100);
  }

  /** The progress that was published last. */
  public Optional<MigrationStatus> lastStatus() throws IOException {
    return directory.status();
  }

  /** Logs the warnings among {@code checks}, and fails with the first problem. */
  public void require(List<PreflightCheck> checks) {
    checks.stream()
        .filter(check -> check.verdict() == PreflightCheck.Verdict.WARNING)
        .forEach(
            check ->
                log.atWarn()
                    .addKeyValue("found", check.detail())
                    .addKeyValue("hint", check.hint())
                    .log("a check of the plan warns"));
    PreflightCheck.requireNoProblem(checks);
  }
}
