package io.lodestone.migrate.control;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.StoppedException;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.Transition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits after a cutover or rollback for the clients to move, and for the operator's requests.
 * Confined to the migration's thread.
 */
final class ClientWait {
  private static final Logger LOG = LoggerFactory.getLogger(ClientWait.class);

  /** How long a request waits to learn whether clients that were just seen have left. */
  private static final Duration PATIENCE = Duration.ofSeconds(65);

  private final MigrationContext migration;
  private final MigrationStateTracker tracker;
  private final Transition transition;

  ClientWait(MigrationContext migration, Transition transition) {
    this.migration = migration;
    this.tracker = migration.tracker();
    this.transition = transition;
  }

  /** Returns how the migration is to end. It is {@code FINISH} only if the clients have left. */
  MigrationRequest awaitDecision() throws IOException, InterruptedException {
    if (migration.journal().state().hasReached(Phase.REMOVE_MEMBERS)
        || migration.journal().last(Event.RETIRED).isPresent()) {
      return MigrationRequest.FINISH;
    }
    boolean keepsRollback = migration.options().keepWayBack();
    if (!keepsRollback && awaitDeparture(Instant.now()).haveLeft() && urgentRequest().isEmpty()) {
      return MigrationRequest.FINISH;
    }
    Phase phase = keepsRollback ? Phase.REVERSE_SYNC : Phase.AWAIT_CLIENTS;
    if (tracker.phase() != phase) {
      tracker.enter(phase);
    }
    while (true) {
      Optional<MigrationRequest> urgent = urgentRequest();
      if (urgent.isPresent()) {
        return urgent.get();
      }
      RemainingClients clients = transition.clients();
      if ((!keepsRollback && clients.haveLeft()) || tryAcceptFinish()) {
        return MigrationRequest.FINISH;
      }
      tracker.idleUntil(
          (keepsRollback ? "a request to finish or to roll back; " : "the clients to move; ")
              + clients.summary());
      pause();
    }
  }

  private Optional<MigrationRequest> urgentRequest() {
    Stream<MigrationRequest> possible =
        migration.journal().state().isRolledBack()
            ? Stream.of(MigrationRequest.FORCE_FINISH)
            : Stream.of(
                MigrationRequest.MERGE, MigrationRequest.ROLLBACK, MigrationRequest.FORCE_FINISH);
    return possible.filter(tracker::isAsked).findFirst();
  }

  /** Waits after a rollback until the clients have left the destination. */
  void awaitReturn() throws IOException, InterruptedException {
    while (!transition.clients().haveLeft() && urgentRequest().isEmpty() && !tryAcceptFinish()) {
      tracker.idleUntil("the clients to return to the source; " + transition.clients().summary());
      pause();
    }
    transition.end();
    migration.journal().record(Event.CLIENTS_LEFT, Map.of());
  }

  /** Answers a request to finish, if there is one. Returns whether it is accepted. */
  private boolean tryAcceptFinish() throws IOException, InterruptedException {
    if (!tracker.isAsked(MigrationRequest.FINISH)) {
      return false;
    }
    RemainingClients clients = awaitDeparture(Instant.now());
    if (!clients.haveLeft()) {
      recordRefusal(
          MigrationRequest.FINISH,
          new LodestoneException(
                  clients.summary(),
                  "move these clients off the "
                      + clients.side()
                      + " first; if you finish anyway, a lock can get two holders")
              .remediedBy(MigrationRemedy.FORCE_FINISH));
    }
    return clients.haveLeft();
  }

  /** Fails if a client renews a lease at the source although that was retired. */
  void requireDisconnected() throws IOException, InterruptedException {
    Instant retired = Instant.now();
    RemainingClients clients = observe(retired, () -> transition.clients().error().isPresent());
    if (hasRenewed(clients, retired)) {
      throw new LodestoneException(
          "the source was to be retired, but " + clients.summary(),
          "stop every member of the source, then finish again");
    }
  }

  private RemainingClients awaitDeparture(Instant since) throws IOException, InterruptedException {
    return observe(since, () -> urgentRequest().isPresent());
  }

  /** Waits until the clients have left, or one proves by a renewal that it has not. */
  private RemainingClients observe(Instant since, BooleanSupplier givesUp)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    RemainingClients clients = transition.clients();
    while (!clients.haveLeft()
        && !hasRenewed(clients, since)
        && !givesUp.getAsBoolean()
        && waited.elapsed().compareTo(PATIENCE) < 0) {
      tracker.waitFor("the clients to move; " + clients.summary());
      pause();
      clients = transition.clients();
    }
    return clients;
  }

  private static boolean hasRenewed(RemainingClients clients, Instant since) {
    return clients.lastRenewal().filter(since::isBefore).isPresent();
  }

  /**
   * Reports a failure to the process that has asked, so that this run can go on. Throws it if none
   * has.
   */
  void refuse(MigrationRequest request, LodestoneException failure) throws IOException {
    if (failure instanceof StoppedException
        || Thread.currentThread().isInterrupted()
        || !tracker.isAsked(request)) {
      throw failure;
    }
    recordRefusal(request, failure);
  }

  private void recordRefusal(MigrationRequest request, LodestoneException failure)
      throws IOException {
    LOG.atWarn()
        .addKeyValue("request", request)
        .addKeyValue("reason", failure.getMessage())
        .log("a request has failed; the migration keeps running");
    Map<String, String> facts = new HashMap<>(JournaledFailure.facts(failure));
    facts.put("request", request.name());
    migration.journal().record(Event.REFUSED, facts);
    migration.directory().withdraw(request);
  }

  private void pause() throws IOException, InterruptedException {
    transition.refreshStatus();
    tracker.pause();
  }
}
