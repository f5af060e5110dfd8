package io.lodestone.migrate.cutover;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.PreparedTask;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.migrate.follow.CatchUpReplication;
import io.lodestone.migrate.follow.DestinationReplay;
import io.lodestone.migrate.follow.RunningDestination;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.leases.LeaseBridge;
import io.lodestone.migrate.proof.LateComparison;
import io.lodestone.migrate.rollback.Rollback;
import io.lodestone.migrate.rollback.RollbackRecording;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.Transition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time after the cutover to a new cluster: protects leases, completes the proof, and keeps the
 * way back.
 */
public final class ClusterTransition implements Transition, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTransition.class);
  private static final Duration READING = Duration.ofSeconds(30);
  private static final Duration SETTLING = Duration.ofSeconds(3);

  /**
   * The clients' first requests should not compete with the bridge's. Their leases are held
   * meanwhile.
   */
  private static final long HEAD_START_MILLIS = 100;

  private final MigrationContext migration;
  private final MigrationOptions options;
  private final MigrationStateTracker tracker;
  private final Closeable following;
  private final StatusAfterCutover status;
  private final Optional<RollbackRecording> recording;
  private final PreparedTask<Boolean> startingRelay;
  private volatile LeaseBridge bridge;
  private volatile boolean fromKine;
  private Optional<RunningDestination> destination = Optional.empty();
  private boolean begun;
  private Optional<LateComparison> comparison = Optional.empty();
  private long cutoverRevision;
  private boolean resumed;

  /**
   * @param following is closed once the clients were switched
   */
  ClusterTransition(MigrationContext migration, Closeable following) {
    this.migration = migration;
    this.options = migration.options();
    this.tracker = migration.tracker();
    this.following = following;
    this.status = new StatusAfterCutover(migration.destination(), tracker);
    this.bridge = new LeaseBridge("source", migration.source(), migration.destination());
    this.recording =
        options.keepWayBack()
            ? Optional.of(new RollbackRecording(migration, bridge))
            : Optional.empty();
    this.startingRelay = new PreparedTask<>("migrate-relay", this::startRelay);
  }

  /** Takes over the destination, which holds all its leases until the end of the grace period. */
  public void adopt(RunningDestination running) {
    destination = Optional.of(running);
  }

  /**
   * Holds the source's leases, if an expiry would spoil the proof or a rollback. That begins before
   * the fence, so that etcd can still revoke those that have just run out. Abandoned leases pile up
   * from then on, so call it last.
   */
  public void prepare(CatchUpReplication replication) throws IOException, InterruptedException {
    if (migration.source().isKine()
        || (!options.keepWayBack() && migration.fence().stopsReplay())) {
      return;
    }
    tracker.waitFor("the source's leases to be read");
    bridge.start();
    Stopwatch waited = Stopwatch.createStarted();
    replication.followUntil(
        () -> bridge.knowsAllLeases() || waited.elapsed().compareTo(READING) > 0);
    replication.closeUp();
    bridge.hold(LeaseBridge.Hold.ALL);
    waited.reset().start();
    replication.followUntil(() -> bridge.isSettled() || waited.elapsed().compareTo(SETTLING) > 0);
  }

  @Override
  public void begin() throws IOException, InterruptedException {
    MigrationState state = migration.journal().state();
    fromKine = migration.source().isKine();
    if (state.isRolledBack()) {
      turnAround();
      return;
    }
    cutoverRevision = state.finalRevision().orElseThrow();
    resumed = destination.isEmpty();
    if (resumed) {
      new Rollback(migration, bridge, Optional.empty()).undoIfInterrupted();
    }
    startingRelay.release();
    begun = true;
    if (resumed && !state.hasReached(Phase.REVERSE_SYNC)) {
      adopt(DestinationReplay.connect(migration));
    }
    status.begin(
        destination.isPresent()
            ? destination.get().leases()
            : migration.destination().leases().size());
  }

  private boolean startRelay() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(HEAD_START_MILLIS);
    recording.ifPresent(changes -> changes.start(cutoverRevision, resumed));
    bridge.hold(options.keepWayBack() ? LeaseBridge.Hold.ALL : LeaseBridge.Hold.LIVE);
    relayLeases();
    return true;
  }

  /** kine has no leases that a client could renew. */
  private void relayLeases() {
    if (!fromKine) {
      bridge.startRelay();
      tracker.showClients(this::clients);
    }
  }

  @Override
  public void refreshStatus() throws IOException {
    startingRelay.throwIfFailed();
    if (destination.isPresent() && comparison.isEmpty()) {
      following.close();
      comparison = Optional.of(LateComparison.start(migration, cutoverRevision));
    }
    if (!migration.journal().state().isRolledBack()) {
      status.refreshIfDue();
    }
  }

  @Override
  public void endGrace() throws IOException, InterruptedException {
    awaitBridge();
    tracker.waitFor("the destination's leases to get their own TTLs");
    destination.orElseThrow().releaseLeases();
    finishComparison();
    closeDestination();
  }

  /** Whatever else keeps the leases alive must not stop before the bridge knows them. */
  private void awaitBridge() throws InterruptedException {
    tracker.waitFor("the leases to be read");
    Stopwatch waited = Stopwatch.createStarted();
    while (!bridge.knowsAllLeases()
        && !clients().haveLeft()
        && waited.elapsed().compareTo(options.timeout()) < 0
        && !tracker.isAsked(MigrationRequest.FORCE_FINISH)) {
      clients().error().ifPresent(error -> tracker.waitFor("the leases to be read: " + error));
      tracker.pause();
    }
  }

  private void finishComparison() throws IOException, InterruptedException {
    tracker.waitFor("the comparison of both sides; clients may move");
    while (!comparison.orElseThrow().isDone()) {
      tracker.pause();
      refreshStatus();
    }
    comparison.orElseThrow().finish();
  }

  @Override
  public RemainingClients clients() {
    return fromKine ? RemainingClients.none("source") : bridge.clients();
  }

  @Override
  public void rollBack(MigrationRequest request) throws IOException, InterruptedException {
    if (!begun) {
      fromKine = migration.source().isKine();
      relayLeases();
    } else {
      boolean unused = startingRelay.result();
    }
    Rollback rollback = new Rollback(migration, bridge, begun ? recording : Optional.empty());
    rollback.reopenSource(request);
    tracker.showRollback(Optional.empty());
    turnAround();
    try {
      OptionalLong equalAt = rollback.cleanUp();
      closeRecording();
      if (equalAt.isPresent()) {
        status.refresh(Phase.REVERSE_SYNC, equalAt.getAsLong());
        comparison = Optional.of(LateComparison.start(migration, equalAt.getAsLong()));
        finishComparison();
      }
    } catch (LodestoneException e) {
      tracker.checkStopRequest();
      LOG.atError()
          .addKeyValue("reason", e.getMessage())
          .log("the check after the rollback has failed");
      closeRecording();
    }
  }

  /** Sends the clients back, and protects those that stay at the destination. */
  private void turnAround() throws IOException, InterruptedException {
    LeaseBridge forward = bridge;
    try (forward) {
      bridge = new LeaseBridge("destination", migration.destination(), migration.source());
      if (migration.journal().last(Event.RETURNED).isEmpty()) {
        Rollback.switchClients(migration);
      }
      bridge.takeOverFrom(forward);
      relayLeases();
      awaitBridge();
    }
  }

  /**
   * Only checks that the destination takes writes. It may be full, or fenced by a rollback that was
   * killed.
   */
  @Override
  public void detachSource() throws InterruptedException {
    if (tracker.isAsked(MigrationRequest.FORCE_FINISH) && !options.strategy().retiresSource()) {
      return;
    }
    List<AlarmMember> alarms =
        new RetryingCalls(options.timeout())
            .insist(() -> AlarmFence.alarms(migration.destination()));
    if (!alarms.isEmpty()) {
      throw new LodestoneException(
          "the destination has a " + alarms.get(0).getAlarm() + " alarm and refuses writes",
          "if a rollback was broken off, roll back again; otherwise fix the cause, run etcdctl alarm disarm there, and try again");
    }
  }

  @Override
  public void end() throws IOException, InterruptedException {
    if (!clients().haveLeft() && migration.journal().last(Event.RETIRED).isEmpty()) {
      LOG.atWarn()
          .addKeyValue("reason", clients().summary())
          .log(
              "leases are no longer protected; stop that cluster now, or a lock can get two holders");
    }
    bridge.renewLastTime(new RetryingCalls(options.timeout()));
    if (!migration.journal().state().isRolledBack()) {
      status.refresh(Phase.DONE, cutoverRevision);
    }
  }

  private void closeDestination() throws IOException {
    Optional<RunningDestination> open = destination;
    destination = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }

  private void closeRecording() throws IOException {
    if (recording.isPresent()) {
      recording.get().close();
    }
  }

  @Override
  public void close() throws IOException {
    startingRelay.close();
    comparison.ifPresent(LateComparison::close);
    bridge.close();
    try {
      closeRecording();
    } finally {
      closeDestination();
    }
  }
}
