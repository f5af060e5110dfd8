package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.AbortedException;
import io.lodestone.migrate.MigrationDirectory;
import io.lodestone.migrate.MigrationDirectory.Lock;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.fence.Fences;
import io.lodestone.migrate.follow.SourceTooFastException;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.lateseed.LateSeed;
import io.lodestone.migrate.run.ActivityReporter;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.TransferMethod;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks a migration's directory, and works on it in this process. {@link #stop} may be called from
 * any thread.
 */
public final class LocalControl {
  private static final Logger LOG = LoggerFactory.getLogger(LocalControl.class);
  private final MigrationOptions options;
  private final MigrationListener listener;
  private final ClientSwitches clients;
  private volatile Optional<MigrationStateTracker> running = Optional.empty();
  private volatile boolean stopped;

  private interface Work {
    void run(MigrationContext migration) throws IOException, InterruptedException;
  }

  public LocalControl(
      MigrationOptions options, MigrationListener listener, ClientSwitches clients) {
    this.options = options;
    this.listener = listener;
    this.clients = clients;
  }

  /** Runs the migration to its end. */
  public void run(boolean cutoverAtOnce) throws IOException, InterruptedException {
    locked(cutoverAtOnce, this::runToEnd);
  }

  public void stop() {
    stopped = true;
    running.ifPresent(MigrationStateTracker::stop);
  }

  /** Gives the migration up, unless another process has done so. */
  public void abort() throws IOException, InterruptedException {
    locked(
        false,
        migration -> {
          if (!StateChecks.checkAborted(migration.journal().state())) {
            StateChecks.requireSource(migration);
            giveUp(migration);
          }
        });
  }

  /**
   * Rolls back without a record of the destination's writes, and waits for the clients to return.
   */
  public void rollBack(MigrationRequest request) throws IOException, InterruptedException {
    locked(
        false,
        migration -> {
          StateChecks.requireCutover(migration.journal().state());
          StateChecks.requireSource(migration);
          try (TransferMethod method = TransferMethods.choose(migration)) {
            method.transition().rollBack(request);
            new ClientWait(migration, method.transition()).awaitReturn();
          }
        });
  }

  private void locked(boolean cutoverAtOnce, Work work) throws IOException, InterruptedException {
    MigrationDirectory directory = new MigrationDirectory(options.directory());
    try (Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection source = TransferMethods.connectToSource(options);
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      directory.clearRequests();
      MigrationStateTracker tracker = new MigrationStateTracker(journal, directory, listener);
      MigrationContext migration =
          new MigrationContext(
              options,
              directory,
              source,
              destination,
              Fences.of(options, source, clients.hooks()),
              clients.hooks(),
              clients,
              cutoverAtOnce,
              tracker);
      running = Optional.of(tracker);
      ActivityReporter reporter = ActivityReporter.start(migration);
      try (reporter) {
        work.run(migration);
      }
    }
  }

  private void runToEnd(MigrationContext migration) throws IOException, InterruptedException {
    if (!migration.directory().awaitsReturn()) {
      StateChecks.requireNotOver(migration.journal().state());
    }
    StateChecks.requireSourceUnlessRetired(migration);
    if (stopped) {
      migration.tracker().stop();
    }
    TransferMethod method = TransferMethods.choose(migration);
    try {
      advance(migration, method);
    } catch (AbortedException e) {
      giveUp(migration);
      throw e;
    } catch (IOException | InterruptedException | RuntimeException e) {
      recordFailure(migration, e);
      throw e;
    }
  }

  private void advance(MigrationContext migration, TransferMethod method)
      throws IOException, InterruptedException {
    try (method) {
      if (migration.journal().last(Event.ROLLING_BACK).isEmpty()) {
        new MigrationStateMachine(migration).advance(method);
      } else if (migration.journal().state().opened()) {
        method.transition().rollBack(MigrationRequest.ROLLBACK);
      } else {
        giveUp(migration);
      }
    } catch (SourceTooFastException e) {
      LOG.atWarn()
          .addKeyValue("writtenPerSecond", e.writtenPerSecond())
          .addKeyValue("replayedPerSecond", e.replayedPerSecond())
          .log("the source is too fast for the destination; switching to a late seed");
      advance(
          migration,
          new LateSeed(
              migration,
              Map.of(
                  "writtenPerSecond",
                  Long.toString(e.writtenPerSecond()),
                  "replayedPerSecond",
                  Long.toString(e.replayedPerSecond()))));
    }
  }

  private void giveUp(MigrationContext migration) throws IOException, InterruptedException {
    try (TransferMethod method = TransferMethods.choose(migration)) {
      reopenSource(migration);
      method.abort();
    }
    migration.journal().record(Event.ENDED, Map.of("outcome", MigrationOutcome.ABORTED.name()));
  }

  /**
   * Allows writes again, and records the failure. Whatever failed, writers must not wait for the
   * next run. So a pending interrupt, which would cancel both steps, waits until they are done.
   */
  private void recordFailure(MigrationContext migration, Exception failure)
      throws IOException, InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      reopenSource(migration);
      migration.journal().record(Event.FAILED, JournaledFailure.facts(failure));
    } catch (LodestoneException e) {
      migration.journal().record(Event.FAILED, JournaledFailure.facts(e));
      e.addSuppressed(failure);
      throw e;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void reopenSource(MigrationContext migration) throws IOException, InterruptedException {
    MigrationState state = migration.journal().state();
    if (!state.fenced() || state.opened()) {
      return;
    }
    migration.tracker().waitFor("the source's fence to be lifted");
    long deadline = System.nanoTime() + options.timeout().toNanos();
    Fences.lift(migration.fence(), () -> stopped || System.nanoTime() - deadline > 0);
    clients.releaseWrites();
    migration.journal().record(Event.UNFENCED, Map.of());
  }
}
