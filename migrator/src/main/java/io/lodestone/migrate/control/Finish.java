package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.Transition;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The last steps of a migration or of its rollback, in their order. Each may be repeated. */
record Finish(RunContext run, Transition transition) {

  /**
   * @param requested whether the operator has asked for the end
   * @param forced whether to end although clients remain, or the proof has failed
   * @param onRetirementFailure is told if the user's retirement has failed
   */
  void run(boolean requested, boolean forced, Runnable onRetirementFailure)
      throws IOException, InterruptedException {
    MigrationStateTracker tracker = run.tracker();
    Optional<VerificationException> unproved = forced ? Optional.empty() : completeProof();
    if (!forced && tracker.stage() != Stage.FINISHING && !transition.clients().haveLeft()) {
      return; // A client has shown up during the comparison.
    }
    if (tracker.stage() == Stage.RETURNED) {
      transition.end(forced);
      tracker.enter(Phase.DONE);
      tracker.recordResult(Event.CLIENTS_LEFT, tracker.withUndone(Map.of()));
    } else if (unproved.isEmpty()) {
      if (!forced) {
        run.clients().requireAtDestination();
      }
      transition.detachSource(forced);
      if (run.options().retiresSource() && !tracker.position().retired()) {
        retireSource(onRetirementFailure);
      }
      transition.end(forced);
      tracker.enter(Phase.DONE);
      tracker.recordResult(
          Event.ENDED, tracker.withUndone(Map.of("outcome", MigrationOutcome.DONE.name())));
    } else if (!requested) {
      transition.end(false); // The run ends with the failure, and keeps the source.
    }
    if (unproved.isPresent()) {
      throw unproved.get();
    }
  }

  private Optional<VerificationException> completeProof() throws IOException, InterruptedException {
    if (run.tracker().stage() == Stage.FINISHING) {
      return Optional.empty(); // The source is gone.
    }
    transition.retryProof();
    while (transition.isProving()) {
      run.tracker().waitFor("the comparison of both sides");
      run.tracker().pause();
      transition.refresh();
    }
    return transition.proofFailure();
  }

  private void retireSource(Runnable onFailure) throws IOException, InterruptedException {
    run.tracker().journal().flush(); // An older stage could need the source again.
    run.tracker().waitFor("the source to be retired");
    try {
      run.clients().retireSource();
      requireDisconnected();
    } catch (IOException | RuntimeException e) {
      onFailure.run();
      throw e;
    }
    run.tracker().recordResult(Event.RETIRED, Map.of());
  }

  /** Fails if a client renews a lease at the source although that was retired. */
  private void requireDisconnected() throws InterruptedException {
    Departure departure = Departure.expect(run);
    RemainingClients clients = transition.clients();
    while (!clients.haveLeft() && clients.error().isEmpty() && !departure.isRefuted(clients)) {
      run.tracker().waitFor("the clients to be disconnected; " + clients.summary());
      run.tracker().pause();
      clients = transition.clients();
    }
    if (departure.hasSeenRenewal(clients)) {
      throw new LodestoneException(
          "the source was to be retired, but " + clients.summary(),
          "stop every member of the source, then finish again");
    }
  }
}
