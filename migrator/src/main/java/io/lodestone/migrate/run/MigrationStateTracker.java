package io.lodestone.migrate.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.AbortedException;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.StoppedException;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.directory.Shortfalls;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Lifecycle;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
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

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration JOURNAL_CHECK = Duration.ofSeconds(1);

  private final Journal journal;
  private final MigrationDirectory directory;
  private final MigrationListener listener;
  private final Scheduler scheduler;

  /** Requests whose refusal is not on disk yet. Their files stay, but do not count. */
  private final Set<MigrationRequest> refused = EnumSet.noneOf(MigrationRequest.class);

  private final List<String> undone = new ArrayList<>();
  private volatile Consent given = Consent.NONE;
  private Deadline journalCheck;
  private boolean pauseReported;
  private volatile Optional<String> journalFailure = Optional.empty();
  private volatile Optional<String> failure = Optional.empty();
  private volatile Supplier<List<String>> warnings = List::of;
  private volatile Phase phase = Phase.PREFLIGHT;
  private volatile boolean stopped;
  private volatile String awaited = "the source to answer";
  private volatile boolean idle;
  private volatile String announced = "";
  private volatile Supplier<Optional<RemainingClients>> clients = Optional::empty;
  private volatile Optional<MigrationActivity.RollbackForecast> rollback = Optional.empty();

  public MigrationStateTracker(
      Journal journal, MigrationDirectory directory, MigrationListener listener) {
    this(journal, directory, listener, Scheduler.system());
  }

  public MigrationStateTracker(
      Journal journal,
      MigrationDirectory directory,
      MigrationListener listener,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.journalCheck = scheduler.deadlineAfter(JOURNAL_CHECK);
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

  Scheduler scheduler() {
    return scheduler;
  }

  public Position position() {
    return journal.position();
  }

  public Stage stage() {
    return journal.position().stage();
  }

  /** Journals a step before it is taken. If this fails, the step must not be taken. */
  public void recordIntent(Event event, Map<String, String> facts) throws IOException {
    Lifecycle.requireLegal(stage(), event, facts);
    journal.record(event, facts);
  }

  /**
   * Journals what has happened. If the disk refuses, it is written later. Should the process die
   * before, the next run repeats the step.
   */
  public void recordResult(Event event, Map<String, String> facts) {
    Lifecycle.requireLegal(stage(), event, facts);
    try {
      journal.record(event, facts);
    } catch (IOException e) {
      defer(event, facts, e);
    }
  }

  /** Like {@link #recordResult}, without waiting for the disk. */
  public void noteResult(Event event, Map<String, String> facts) {
    Lifecycle.requireLegal(stage(), event, facts);
    try {
      journal.note(event, facts);
    } catch (IOException e) {
      defer(event, facts, e);
    }
  }

  private void defer(Event event, Map<String, String> facts, IOException reason) {
    journal.defer(event, facts);
    journalFailure = Optional.of(FailureText.reason(reason));
  }

  /** Begins a phase that commits to nothing. */
  public void enter(Phase next) {
    noteResult(Event.ENTERED, Map.of("phase", next.name()));
    announce(next);
  }

  /** Begins a phase from which there is no simple way back. If this fails, it has not begun. */
  public void commitTo(Phase next, Map<String, String> details) throws IOException {
    Map<String, String> facts = new HashMap<>(details);
    facts.put("phase", next.name());
    recordIntent(Event.ENTERED, facts);
    announce(next);
  }

  private void announce(Phase next) {
    phase = next;
    pauseReported = false;
    waitFor(subjectOf(next));
    log.atLevel(BRIEF.contains(next) ? Level.DEBUG : Level.INFO)
        .addKeyValue("phase", next)
        .log("starting a phase");
    listener.entered(next);
  }

  public void publish(MigrationStatus status) {
    store(status);
    listener.progress(status);
  }

  /** Only writes the numbers, since the listener expects none after the cutover. */
  public void store(MigrationStatus status) {
    try {
      directory.write(status);
    } catch (IOException e) {
      // The last numbers stay, with their time. The activity reports a disk that refuses writes.
      log.atDebug().setCause(e).log("cannot store the migration's numbers");
    }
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
    if (isAsked(MigrationRequest.ABORT)) {
      throw new AbortedException();
    }
  }

  /** Fails if somebody has asked to stop. To be called often by long steps after the cutover. */
  public void checkStopRequest() {
    if (stopped) {
      throw new StoppedException();
    }
    if (journalCheck.hasPassed()) {
      journalCheck = scheduler.deadlineAfter(JOURNAL_CHECK);
      requireJournal();
    }
  }

  /** Without its journal and lock, this process could act beside another that has taken over. */
  private void requireJournal() {
    if (journal.isLost()) {
      stopped = true;
      log.atError().addKeyValue("directory", directory).log("the journal is gone; stopping");
      throw new StoppedException();
    }
  }

  /** Sets the harms that the caller of this run has accepted. */
  public void accept(Consent consent) {
    given = consent;
  }

  /** Returns what that caller and other processes have accepted. May be called from any thread. */
  public Consent consent() {
    return directory.withAccepted(given);
  }

  /** Notes work that is given up. The entry that ends the migration lists it. */
  public void leaveUndone(String description) {
    if (!undone.contains(description)) {
      undone.add(description);
    }
  }

  /** Returns these facts of the migration's last entry, and the work that was given up. */
  public Map<String, String> withUndone(Map<String, String> facts) {
    Map<String, String> all = new HashMap<>(facts);
    if (!undone.isEmpty()) {
      all.put(Shortfalls.UNDONE, String.join("\n", undone));
    }
    return all;
  }

  public boolean isAsked(MigrationRequest request) {
    if (refused.contains(request) || !directory.isAsked(request)) {
      return false;
    }
    requireJournal();
    return true;
  }

  /** Tells the process that has sent {@code request} why it has failed. */
  public void refuse(MigrationRequest request, Map<String, String> reason) {
    Map<String, String> facts = new HashMap<>(reason);
    facts.put("request", request.name());
    recordResult(Event.REFUSED, facts);
    refused.add(request);
    catchUpDisk();
  }

  /** A request's file goes only once its refusal is on disk, or the requester would ask again. */
  private void catchUpDisk() {
    try {
      journal.flush();
      for (MigrationRequest request : refused) {
        directory.withdraw(request);
      }
      refused.clear();
      journalFailure = Optional.empty();
    } catch (IOException e) {
      journalFailure = Optional.of(FailureText.reason(e));
    }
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
    if (!pauseReported) {
      pauseReported = true;
      listener.paused(phase);
    }
  }

  /** What to log now. A wait for a person is returned only once. */
  public Optional<String> takeNotice() {
    String subject = awaited;
    boolean repeated = idle && subject.equals(announced);
    announced = subject;
    return repeated ? Optional.empty() : Optional.of(subject);
  }

  /** Adds the remaining clients to the activity. Another thread calls {@code current}. */
  public void showClients(Supplier<Optional<RemainingClients>> current) {
    clients = current;
  }

  /** May be called from any thread. */
  public void showRollback(Optional<MigrationActivity.RollbackForecast> forecast) {
    rollback = forecast;
  }

  /** Empty before the cutover. */
  public Optional<RemainingClients> remainingClients() {
    return clients.get();
  }

  /** Adds warnings to the activity. Another thread calls {@code current}. */
  public void showWarnings(Supplier<List<String>> current) {
    warnings = current;
  }

  /** Shows why the run does not get on, until it does. */
  public void showFailure(Optional<String> reason) {
    failure = reason;
  }

  MigrationActivity activity() {
    List<String> problems = new ArrayList<>();
    failure.ifPresent(problems::add);
    journalFailure.ifPresent(
        reason -> problems.add("the journal is behind, since it cannot be written: " + reason));
    problems.addAll(warnings.get());
    return new MigrationActivity(scheduler.now(), awaited, clients.get(), rollback, problems);
  }

  /** Sleeps for one round of a waiting loop. Fails if the run is to stop. */
  public void pause() throws InterruptedException {
    checkStopRequest();
    if (journalFailure.isPresent()) {
      catchUpDisk();
    }
    scheduler.sleep(PAUSE);
  }

  /** Pauses until {@code done}, for {@code limit} at most. Returns whether it is done. */
  @CanIgnoreReturnValue
  public boolean pauseUntil(BooleanSupplier done, Duration limit) throws InterruptedException {
    Deadline deadline = scheduler.deadlineAfter(limit);
    while (!done.getAsBoolean()) {
      if (deadline.hasPassed()) {
        return false;
      }
      pause();
    }
    return true;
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
                    .addKeyValue("check", check.name())
                    .log("a check of the plan warns"));
    PreflightCheck.requireNoProblem(checks);
  }
}
