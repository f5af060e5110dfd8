package io.lodestone.migrate.control;

import com.google.common.base.Stopwatch;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.migrate.run.Transition;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Takes a migration through its phases, from where its journal ends. This class has the order of
 * the steps, and a {@link TransferMethod} carries them out. Used once, on one thread.
 */
final class MigrationStateMachine {
  private final MigrationContext migration;
  private final MigrationOptions options;
  private final MigrationStateTracker tracker;
  private final Journal journal;

  MigrationStateMachine(MigrationContext migration) {
    this.migration = migration;
    this.options = migration.options();
    this.tracker = migration.tracker();
    this.journal = migration.journal();
  }

  /** Returns when all clients are on one side, or the operator has given up on the rest. */
  void advance(TransferMethod method) throws IOException, InterruptedException {
    Transition transition = method.transition();
    boolean switched =
        journal.state().hasReached(Phase.REVERSE_SYNC) || journal.state().isRolledBack();
    if (!journal.state().opened()) {
      method.seed();
      tracker.enter(Phase.CATCH_UP);
      method.catchUp();
      tracker.enter(Phase.STEADY);
      method.followUntilCutover();
      Optional<FencedSteps> steps = method.prepareCutover();
      if (steps.isPresent()) {
        fenceAndProve(steps.get());
      }
    }
    if (switched) {
      transition.begin();
    } else {
      switchClients(transition);
    }
    finishOrRollBack(transition);
  }

  /**
   * Writers wait from here until they are switched. After a failure the source takes writes again.
   */
  private void fenceAndProve(FencedSteps steps) throws IOException, InterruptedException {
    tracker.enter(Phase.FENCE);
    long last = steps.fence();
    tracker.enter(Phase.DRAIN);
    steps.drain(last);
    tracker.enter(Phase.ALIGN);
    steps.align();
    tracker.enter(Phase.CONSISTENCY_CHECK);
    steps.prove(last);
    steps.open();
  }

  /** From here on the source stays fenced whatever fails, since some clients may have moved. */
  private void switchClients(Transition transition) throws IOException, InterruptedException {
    tracker.enter(Phase.CUTOVER);
    transition.begin();
    if (journal.last(Event.OPENED).isEmpty()) {
      migration.clients().toDestination();
      journal.record(Event.OPENED, Map.of());
    }
    tracker.opened(options.leaseGrace());
    tracker.waitFor(
        "the end of the leases' grace period of "
            + options.leaseGrace().toSeconds()
            + " s; clients may move");
    Stopwatch grace = Stopwatch.createStarted();
    do {
      tracker.pause();
      transition.refreshStatus();
    } while (grace.elapsed().compareTo(options.leaseGrace()) < 0);
    transition.endGrace();
  }

  private void finishOrRollBack(Transition transition) throws IOException, InterruptedException {
    ClientWait clients = new ClientWait(migration, transition);
    while (journal.state().outcome().isEmpty()) {
      MigrationRequest decision = clients.awaitDecision();
      try {
        if (decision == MigrationRequest.ROLLBACK || decision == MigrationRequest.MERGE) {
          transition.rollBack(decision);
        } else {
          finish(transition, clients);
        }
      } catch (LodestoneException e) {
        clients.refuse(decision, e);
      } catch (IOException e) {
        clients.refuse(
            decision,
            new LodestoneException(
                FailureText.reason(e),
                "check the migration's directory and commands, then try again",
                e));
      }
    }
    if (journal.state().isRolledBack()) {
      clients.awaitReturn();
    }
  }

  private void finish(Transition transition, ClientWait clients)
      throws IOException, InterruptedException {
    transition.detachSource();
    if (options.strategy().retiresSource() && journal.last(Event.RETIRED).isEmpty()) {
      tracker.waitFor("the source to be retired");
      migration.clients().retireSource();
      clients.requireDisconnected();
      journal.record(Event.RETIRED, Map.of());
    }
    transition.end();
    tracker.enter(Phase.DONE);
    journal.record(Event.ENDED, Map.of("outcome", MigrationOutcome.DONE.name()));
  }
}
