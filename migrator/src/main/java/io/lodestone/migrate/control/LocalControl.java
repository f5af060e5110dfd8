package io.lodestone.migrate.control;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.AbortedException;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.StoppedException;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationDirectory.Lock;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.fence.Fences;
import io.lodestone.migrate.follow.SourceTooFastException;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.run.ActivityReporter;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.TransferMethod;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Locks a migration's directory, and works on it in this process. {@link #stop} may be called from
 * any thread.
 */
final class LocalControl {
  private static final Logger LOG = LoggerFactory.getLogger(LocalControl.class);
  private final MigrationOptions options;
  private final MigrationListener listener;
  private final ClientSwitches clients;
  private final Supplier<Backend> backends;
  private final Scheduler scheduler;
  private volatile Optional<MigrationStateTracker> running = Optional.empty();
  private volatile boolean stopped;
  private volatile Consent consent = Consent.NONE;

  private interface Work {
    void run(RunContext run, Backend backend) throws IOException, InterruptedException;
  }

  LocalControl(
      ClientSwitches clients,
      MigrationListener listener,
      Supplier<Backend> backends,
      Scheduler scheduler) {
    this.options = clients.options();
    this.listener = listener;
    this.clients = clients;
    this.backends = backends;
    this.scheduler = scheduler;
  }

  /** Runs the migration to its end. */
  void run(boolean cutoverAtOnce) throws IOException, InterruptedException {
    locked(
        MigrationRequest.CUTOVER,
        (run, backend) -> {
          StateChecks.requireNotOver(run.tracker().stage());
          runToEnd(run, backend, cutoverAtOnce, Optional.empty());
        });
  }

  /** Finishes or rolls back, and then runs the migration to its end. */
  void carryOut(MigrationRequest request) throws IOException, InterruptedException {
    locked(
        request,
        (run, backend) -> {
          StateChecks.requirePossible(request, run.tracker().stage());
          runToEnd(run, backend, false, Optional.of(request));
        });
  }

  /** Gives the migration up, unless another process has done so. */
  void abort() throws IOException, InterruptedException {
    locked(
        MigrationRequest.ABORT,
        (run, backend) -> {
          if (!StateChecks.checkAborted(run.tracker().stage())) {
            StateChecks.requireSource(run);
            giveUp(run, backend);
          }
        });
  }

  void accept(Consent given) {
    consent = given;
  }

  void stop() {
    stopped = true;
    running.ifPresent(MigrationStateTracker::stop);
  }

  private void locked(MigrationRequest request, Work work)
      throws IOException, InterruptedException {
    MigrationDirectory directory = new MigrationDirectory(options.directory(), scheduler);
    try (Lock lock = directory.lock();
        Backend backend = backends.get()) {
      directory.clearRequests();
      new LostJournal(options, directory, backend, scheduler).rebuildIfNeeded(request);
      try (Journal journal = lock.journal()) {
        journal.reserveSpace();
        MigrationStateTracker tracker =
            new MigrationStateTracker(journal, directory, listener, scheduler);
        tracker.accept(consent);
        running = Optional.of(tracker);
        ActivityReporter reporter =
            ActivityReporter.start(tracker, options.directory(), backend::lastError);
        try (reporter) {
          work.run(
              new RunContext(
                  options,
                  tracker,
                  backend.source(),
                  backend.destination(),
                  backend.fence(),
                  clients),
              backend);
          journal.flush();
          journal.releaseSpace();
        }
      }
    }
  }

  private void runToEnd(
      RunContext run, Backend backend, boolean cutoverAtOnce, Optional<MigrationRequest> own)
      throws IOException, InterruptedException {
    MigrationStateTracker tracker = run.tracker();
    StateChecks.requireSourceUnlessRetired(run);
    if (stopped) {
      tracker.stop();
    }
    TransferMethod method = backend.method(run, cutoverAtOnce);
    try {
      advance(run, backend, method, cutoverAtOnce, own);
    } catch (AbortedException e) {
      giveUp(run, backend);
      throw e;
    } catch (StoppedException e) {
      recordFailure(run, e);
      throw new StoppedException(e.getMessage() + "; " + situation(tracker));
    } catch (IOException | InterruptedException | RuntimeException e) {
      recordFailure(run, e);
      LOG.atLevel(tracker.stage() == Stage.PREPARING ? Level.INFO : Level.WARN)
          .addKeyValue("state", situation(tracker))
          .log("this run of the migration ends");
      throw e;
    }
  }

  /** Which side takes writes, and what is at risk once this process has ended. */
  private static String situation(MigrationStateTracker tracker) {
    Position position = tracker.position();
    return position.describeWrites()
        + position
            .describeRisk()
            .map(
                risk ->
                    tracker.remainingClients().map(seen -> "; " + seen.summary()).orElse("")
                        + "; "
                        + risk)
            .orElse("");
  }

  private void advance(
      RunContext run,
      Backend backend,
      TransferMethod method,
      boolean cutoverAtOnce,
      Optional<MigrationRequest> own)
      throws IOException, InterruptedException {
    try (method) {
      if (run.tracker().stage() == Stage.ABORTING) {
        giveUp(run, backend);
        return;
      }
      // It is made first, or writers would wait for its classes to be loaded.
      AfterCutover rest = new AfterCutover(run, method.transition(), own);
      if (run.tracker().stage().isBeforeCutover()) {
        new MigrationStateMachine(run).advanceToCutover(method);
        rest.switchClients();
      } else {
        rest.resume();
      }
      rest.runToEnd();
    } catch (SourceTooFastException e) {
      LOG.atWarn()
          .addKeyValue("writtenPerSecond", e.writtenPerSecond())
          .addKeyValue("replayedPerSecond", e.replayedPerSecond())
          .log("the source is too fast for the destination; switching to a late seed");
      run.tracker()
          .recordIntent(
              Event.SEEDING_LATE,
              Map.of(
                  "writtenPerSecond",
                  Long.toString(e.writtenPerSecond()),
                  "replayedPerSecond",
                  Long.toString(e.replayedPerSecond())));
      advance(run, backend, backend.method(run, cutoverAtOnce), cutoverAtOnce, own);
    }
  }

  private void giveUp(RunContext run, Backend backend) throws IOException, InterruptedException {
    try (TransferMethod method = backend.method(run, false)) {
      reopenSource(run);
      method.abort();
    }
    run.tracker().recordIntent(Event.ENDED, Map.of("outcome", MigrationOutcome.ABORTED.name()));
  }

  /**
   * Allows writes again, and records the failure. Whatever failed, writers must not wait for the
   * next run. So a pending interrupt, which would cancel both steps, waits until they are done.
   */
  private void recordFailure(RunContext run, Exception failure)
      throws IOException, InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      reopenSource(run);
      run.tracker().recordResult(Event.FAILED, JournaledFailure.facts(failure));
    } catch (LodestoneException e) {
      run.tracker().recordResult(Event.FAILED, JournaledFailure.facts(e));
      e.addSuppressed(failure);
      throw e;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void reopenSource(RunContext run) throws IOException, InterruptedException {
    if (run.tracker().stage() != Stage.FENCED) {
      return;
    }
    run.tracker().waitFor("the source's fence to be lifted");
    Deadline deadline = scheduler.deadlineAfter(options.settings().timeout());
    Fences.lift(run.fence(), () -> stopped || deadline.hasPassed(), scheduler);
    clients.releaseWrites();
    run.tracker().recordResult(Event.UNFENCED, Map.of());
  }
}
