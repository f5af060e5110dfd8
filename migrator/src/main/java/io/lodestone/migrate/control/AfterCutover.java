package io.lodestone.migrate.control;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Backoff;
import io.lodestone.concurrent.Deadline;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.StoppedException;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Lifecycle;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.SupersededException;
import io.lodestone.migrate.run.Transition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a migration from its cutover to its end, as one loop over the {@link Stage} and the
 * operator's request. A step that fails does not end the run, since clients may be on both sides.
 * It is tried again later, or, if it has run a user's command, at the next request. Used once, on
 * one thread.
 */
final class AfterCutover {
  private static final Logger LOG = LoggerFactory.getLogger(AfterCutover.class);

  /** The most urgent first. */
  private static final List<MigrationRequest> REQUESTS =
      List.of(
          MigrationRequest.MERGE,
          MigrationRequest.ROLLBACK,
          MigrationRequest.FORCE_FINISH,
          MigrationRequest.FINISH,
          MigrationRequest.CUTOVER);

  private final RunContext run;
  private final MigrationStateTracker tracker;
  private final Transition transition;
  private final Finish finish;
  private final Backoff backoff =
      Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(10)).withoutJitter();

  /** The request whose failure ends the run: that of this process, or what has superseded it. */
  private Optional<MigrationRequest> own;

  private Deadline retry;
  private Deadline grace;

  /** The stage in which a user's command has failed. */
  private Optional<Stage> blocked = Optional.empty();

  private Optional<String> failedRollbackCommand = Optional.empty();

  /** Whether this process has fenced the source just now. */
  private boolean justFenced;

  /** Empty while the grace period or the comparison after the last switch lasts. */
  private Optional<Departure> departure = Optional.empty();

  /** What the operator's request to finish waits for. */
  private Optional<Departure> requestedDeparture = Optional.empty();

  /**
   * @param own a request of this very process, whose failure ends the run
   */
  AfterCutover(RunContext run, Transition transition, Optional<MigrationRequest> own) {
    this.run = run;
    this.tracker = run.tracker();
    this.transition = transition;
    this.own = own;
    this.finish = new Finish(run, transition);
    this.retry = run.scheduler().deadlineAfter(Duration.ZERO);
    this.grace = retry;
  }

  /** Begins with the cutover that this process has just committed to. Writers are waiting. */
  void switchClients() throws IOException, InterruptedException {
    justFenced = true;
    transition.begin();
    attempt(Optional.empty());
    tracker.pause(); // The clients' first requests should not compete with the next steps.
  }

  /** Begins where an earlier process has ended. A grace period that was cut short starts anew. */
  void resume() throws IOException, InterruptedException {
    boolean inGrace =
        Lifecycle.allows(tracker.stage(), Lifecycle.Step.CUT_OVER)
            && tracker.stage() != Stage.ROLLING_BACK
            && tracker.journal().state().phase().equals(Optional.of(Phase.CUTOVER));
    if (inGrace) {
      tracker.enter(Phase.CUTOVER);
    }
    transition.begin();
    if (inGrace) {
      beginGrace();
    }
  }

  /** Returns when all clients are on one side, or the operator has given up on the rest. */
  void runToEnd() throws IOException, InterruptedException {
    do {
      Stage before = tracker.stage();
      attempt(nextRequest(before));
      if (tracker.stage() == before) {
        tracker.pause();
      }
    } while (!tracker.stage().isFinal());
  }

  private Optional<MigrationRequest> nextRequest(Stage stage) {
    return own.filter(request -> StateChecks.isPossible(request, stage))
        .or(
            () ->
                REQUESTS.stream()
                    .filter(
                        request ->
                            StateChecks.isPossible(request, stage) && tracker.isAsked(request))
                    .findFirst());
  }

  private void attempt(Optional<MigrationRequest> request)
      throws IOException, InterruptedException {
    Stage before = tracker.stage();
    try {
      step(request);
      if (tracker.stage() != before) {
        tracker.showFailure(failedRollbackCommand);
        backoff.reset();
        retry = run.scheduler().deadlineAfter(Duration.ZERO);
      }
    } catch (LodestoneException e) {
      survive(request, e);
    } catch (IOException | UncheckedIOException e) {
      survive(
          request,
          new LodestoneException(
              FailureText.reason(e),
              "check the migration's directory and commands, then try again",
              e));
    }
  }

  private void step(Optional<MigrationRequest> request) throws IOException, InterruptedException {
    if (request.isPresent() && StateChecks.isRollback(request.get())) {
      if (tracker.position().sameCluster()
          && Lifecycle.allows(tracker.stage(), Lifecycle.Step.CUT_OVER)) {
        refuseOutdatedFinish(); // It would otherwise force this rollback.
      }
      transition.rollBack(request.get());
      refuseOutdatedFinish();
      return;
    }
    Stage stage = tracker.stage();
    boolean forced = request.equals(Optional.of(MigrationRequest.FORCE_FINISH));
    boolean due = request.isPresent() || (retry.hasPassed() && !blocked.equals(Optional.of(stage)));
    if (stage == Stage.SWITCHED || stage == Stage.RETURNED) {
      refresh();
      awaitClients(request.isPresent(), forced, due);
    } else if (!due) {
      refresh();
    } else if (stage == Stage.RETURNING) {
      transition.reopenSource();
      sendClientsBack();
    } else if (stage == Stage.SWITCHING) {
      sendClients(forced);
    } else if (stage == Stage.ROLLING_BACK) {
      transition.undoRollback(forced);
    } else if (stage == Stage.REMOVING_NEW_MEMBERS) {
      transition.rollBack(forced ? MigrationRequest.FORCE_FINISH : MigrationRequest.ROLLBACK);
    } else {
      end(request.isPresent(), forced);
    }
  }

  /** Whoever has asked to finish before a rollback meant to give up the other side. */
  private void refuseOutdatedFinish() {
    for (MigrationRequest end : List.of(MigrationRequest.FINISH, MigrationRequest.FORCE_FINISH)) {
      if (tracker.isAsked(end)) {
        tracker.refuse(end, JournaledFailure.facts(StateChecks.outdatedFinish()));
      }
    }
  }

  private void refresh() throws IOException, InterruptedException {
    transition.setGrace(!grace.hasPassed());
    transition.refresh();
  }

  private void beginGrace() {
    transition.setGrace(true);
    grace = run.scheduler().deadlineAfter(run.options().settings().leaseGrace());
  }

  private void sendClients(boolean forced) throws IOException, InterruptedException {
    if (!justFenced) {
      transition.requireSourceUnchanged();
    }
    justFenced = false;
    transition.switchMachines(forced);
    tracker.waitFor("the cutover command");
    transition.setGrace(true);
    blocked = run.clients().hasCutoverCommand() ? Optional.of(Stage.SWITCHING) : Optional.empty();
    try {
      run.clients().toDestination();
    } catch (IOException | RuntimeException e) {
      if (!forced) {
        throw new LodestoneException(
                FailureText.reason(e) + "; " + tracker.position().describeWrites(),
                (e instanceof LodestoneException known ? known.hint() : "fix the cause")
                    + (blocked.isPresent() || own.isPresent()
                        ? "; then request the cutover again, or roll back"
                        : "; the migration is retrying the switch"),
                e)
            .remediedBy(MigrationRemedy.CUTOVER, MigrationRemedy.ROLLBACK);
      }
      tracker.leaveUndone("the clients were not sent to the destination: " + FailureText.reason(e));
    } finally {
      beginGrace();
    }
    tracker.recordResult(Event.OPENED, tracker.withUndone(Map.of()));
    tracker.opened(run.options().settings().leaseGrace());
  }

  /** A failure is left to the requester, which tries again, so that leases stay protected. */
  private void sendClientsBack() throws InterruptedException {
    tracker.waitFor("the rollback command");
    Map<String, String> facts = new HashMap<>();
    try {
      run.clients().toSource();
      facts.put("switch", run.clients().fingerprint());
    } catch (IOException | RuntimeException e) {
      facts.put("message", String.valueOf(e.getMessage()));
      failedRollbackCommand =
          Optional.of(
              e.getMessage()
                  + "; unless the clients were sent back since, roll back again, which repeats it");
      LOG.atError()
          .addKeyValue("reason", e.getMessage())
          .log("the source takes writes again, but its clients could not be switched back");
      run.clients().releaseWrites();
    }
    Duration waited =
        Duration.between(tracker.position().writersStoppedAt(), run.scheduler().now());
    facts.put("millis", Long.toString(waited.toMillis()));
    tracker.recordResult(Event.RETURNED, facts);
    tracker.enter(Phase.AWAIT_CLIENTS);
    grace = run.scheduler().deadlineAfter(Duration.ZERO);
    departure = Optional.empty();
  }

  private void awaitClients(boolean requested, boolean forced, boolean due)
      throws IOException, InterruptedException {
    if (departure.isEmpty() && !trySettle()) {
      return;
    }
    RemainingClients clients = transition.clients();
    boolean awaitsDecision =
        tracker.stage() == Stage.SWITCHED
            && run.options().settings().keepRollback()
            && !tracker.position().retired();
    if (forced || (clients.haveLeft() && (requested || (due && !awaitsDecision)))) {
      end(requested, forced);
      return;
    }
    Phase phase = awaitsDecision ? Phase.REVERSE_SYNC : Phase.AWAIT_CLIENTS;
    if (tracker.phase() != phase
        && (awaitsDecision || clients.haveLeft() || departure.orElseThrow().isRefuted(clients))) {
      tracker.enter(phase);
    }
    tracker.idleUntil(
        (awaitsDecision ? "a request to finish or to roll back; " : "the clients to move; ")
            + clients.summary());
    requestedDeparture =
        requested
            ? requestedDeparture.or(() -> Optional.of(Departure.expect(run)))
            : Optional.empty();
    if (requestedDeparture.filter(awaited -> awaited.isRefuted(clients)).isPresent()) {
      throw new LodestoneException(clients.summary(), transition.adviceOnRemainingClients())
          .remediedBy(MigrationRemedy.FORCE_FINISH);
    }
  }

  /** Returns whether the grace period and the comparison are over. */
  private boolean trySettle() {
    if (!grace.hasPassed()) {
      tracker.waitFor(
          "the end of the leases' grace period of "
              + grace.period().toSeconds()
              + " s; clients may move");
      return false;
    }
    if (transition.isProving()) {
      tracker.waitFor("the comparison of both sides; clients may move");
      return false;
    }
    if (tracker.stage() == Stage.SWITCHED && tracker.isAsked(MigrationRequest.CUTOVER)) {
      transition
          .proofFailure()
          .ifPresent(
              failure -> tracker.refuse(MigrationRequest.CUTOVER, JournaledFailure.facts(failure)));
    }
    departure = Optional.of(Departure.expect(run));
    return true;
  }

  private void end(boolean requested, boolean forced) throws IOException, InterruptedException {
    finish.run(requested, forced, () -> blocked = Optional.of(tracker.stage()));
  }

  /** Reports a failure to whoever has asked, and goes on. Throws it if the run must end. */
  private void survive(Optional<MigrationRequest> request, LodestoneException failure) {
    if (failure instanceof SupersededException superseded && own.isPresent()) {
      // If this process ended instead, whoever has asked would take its failure for the answer.
      own = Optional.of(superseded.successor());
    }
    boolean unproved = failure instanceof VerificationException && request.isEmpty();
    if (failure instanceof StoppedException
        || Thread.currentThread().isInterrupted()
        || unproved
        || (request.isPresent() && request.equals(own))) {
      throw failure;
    }
    LOG.atWarn()
        .addKeyValue("reason", failure.getMessage())
        .addKeyValue("hint", failure.hint())
        .log("a step has failed; the migration keeps running");
    requestedDeparture = Optional.empty();
    retry = run.scheduler().deadlineAfter(backoff.next());
    Map<String, String> facts = JournaledFailure.facts(failure);
    request.ifPresent(failed -> tracker.refuse(failed, facts));
    if (request.isEmpty()
        || (tracker.stage() != Stage.SWITCHED && tracker.stage() != Stage.RETURNED)) {
      tracker.showFailure(Optional.of(failure.getMessage() + "; " + failure.hint()));
      tracker.idleUntil("the operator, or another attempt: " + failure.getMessage());
    }
    if (request.isEmpty()
        && tracker.stage() == Stage.SWITCHED
        && tracker.isAsked(MigrationRequest.CUTOVER)) {
      tracker.refuse(MigrationRequest.CUTOVER, facts);
    }
    // The journal must show a failed cutover command, also if nobody has sent a request.
    if (request.isEmpty()
        && tracker.stage() == Stage.SWITCHING
        && blocked.equals(Optional.of(Stage.SWITCHING))
        && !tracker.isAsked(MigrationRequest.CUTOVER)) {
      tracker.refuse(MigrationRequest.CUTOVER, facts);
    }
  }
}
