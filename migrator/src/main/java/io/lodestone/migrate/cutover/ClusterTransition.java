package io.lodestone.migrate.cutover;

import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Deadline;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.leases.LeaseGuard;
import io.lodestone.migrate.members.NewClusterMachines;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.rollback.DataPath;
import io.lodestone.migrate.rollback.Rollback;
import io.lodestone.migrate.rollback.RollbackRecording;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.Transition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
  private static final Duration RELEASE_STALL = Duration.ofSeconds(20);

  private final RunContext run;
  private final MigrationStateTracker tracker;
  private final DataPath data;
  private final Closeable following;
  private final LateComparison comparison;
  private final NewClusterMachines machines;

  /** Made on first use, since an abort needs none of it. */
  private Optional<Parts> parts = Optional.empty();

  /** Keeps the destination's leases alive until the guard knows them. */
  private Optional<Closeable> keeper = Optional.empty();

  private Optional<Rollback> completedRollback = Optional.empty();
  private boolean comparisonDue = true;

  private record Parts(
      LeaseGuard guard, Optional<RollbackRecording> recording, StatusAfterCutover status) {}

  /** Follows the source while the cutover is prepared. */
  @FunctionalInterface
  public interface Follower {
    /** Returns once {@code done}, and the destination is close behind the source. */
    void followUntil(BooleanSupplier done) throws IOException, InterruptedException;
  }

  /**
   * @param following is closed once the clients were switched
   */
  public ClusterTransition(RunContext run, DataPath data, Closeable following) {
    this.run = run;
    this.tracker = run.tracker();
    this.data = data;
    this.following = following;
    this.comparison = new LateComparison(run, data);
    this.machines = new NewClusterMachines(run);
  }

  NewClusterMachines machines() {
    return machines;
  }

  /** Starts the threads, which then idle. On a busy machine, writers would wait for that. */
  private Parts parts() {
    if (parts.isEmpty()) {
      LeaseChannel source =
          run.source().isKine() ? new NoLeases() : run.source().openLeaseChannel();
      LeaseGuard guard =
          new LeaseGuard(source, run.destination().openLeaseChannel(), run.scheduler());
      Optional<RollbackRecording> recording =
          run.options().settings().keepRollback()
              ? Optional.of(new RollbackRecording(run, data, guard))
              : Optional.empty();
      parts = Optional.of(new Parts(guard, recording, new StatusAfterCutover(run, guard)));
      tracker.showClients(() -> guard.clientsIfSwitched().map(seen -> withWatchers(seen, guard)));
      tracker.showWarnings(
          () -> Stream.concat(comparison.warning().stream(), guard.warnings().stream()).toList());
      guard.start();
      recording.ifPresent(RollbackRecording::startTask);
    }
    return parts.orElseThrow();
  }

  private LeaseGuard guard() {
    return parts().guard();
  }

  /**
   * Takes over what keeps the destination's leases alive before the cutover, and closes it later.
   */
  public void adopt(Closeable destination) {
    keeper = Optional.of(destination);
  }

  /**
   * Keeps the source's leases alive, if an expiry would spoil the proof or a rollback. That begins
   * before the fence, so that etcd can still revoke those that have just run out. Abandoned leases
   * pile up from then on, so call it last.
   */
  public void prepare(Follower follower) throws IOException, InterruptedException {
    LeaseGuard guard = guard();
    if (run.source().isKine()
        || (!run.options().settings().keepRollback() && run.fence().stopsReplay())) {
      return;
    }
    tracker.waitFor("the source's leases to be read");
    guard.watch();
    Deadline reading = run.scheduler().deadlineAfter(READING);
    follower.followUntil(() -> guard.knowsFencedLeases() || reading.hasPassed());
    guard.keepAll(true);
    Deadline settling = run.scheduler().deadlineAfter(SETTLING);
    follower.followUntil(() -> guard.isSettled() || settling.hasPassed());
  }

  @Override
  public void begin() {
    LeaseGuard guard = guard();
    if (tracker.stage().awaitsReturn()) {
      guard.turnAround();
    } else {
      guard.keepAll(run.options().settings().keepRollback());
      setGrace(false);
      guard.switchClients();
      if (parts().recording().isPresent()) {
        parts().recording().get().begin(/* resumed= */ keeper.isEmpty());
      }
    }
    parts().status().postpone();
  }

  @Override
  public void requireSourceUnchanged() {
    if (!run.fence().stopsReplay()) {
      return; // Leases go on expiring behind such a fence, so its revision proves nothing.
    }
    try {
      if (run.source().alarms().contains(AlarmType.CORRUPT)
          || (run.source().revision() == run.cutoverRevision()
              && run.source().fence() == run.cutoverRevision())) {
        return;
      }
    } catch (UnavailableException e) {
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("cannot check the source's fence");
      return;
    }
    throw new LodestoneException(
            "somebody has lifted the source's fence, and it has taken writes since the cutover",
            "roll back with a merge, which keeps the writes of both sides")
        .remediedBy(MigrationRemedy.MERGE);
  }

  /** A migration that was finished has released its leases, and must leave no new hold behind. */
  @Override
  public void setGrace(boolean inGrace) {
    boolean finished =
        tracker.journal().state().outcome().equals(Optional.of(MigrationOutcome.DONE));
    LeaseGuard.Protection usual =
        inGrace ? LeaseGuard.Protection.ALL : LeaseGuard.Protection.TRUSTED;
    guard().protect(finished ? LeaseGuard.Protection.NONE : usual);
  }

  @Override
  public void refresh() throws IOException, InterruptedException {
    if (comparisonDue
        && tracker.stage() != Stage.ROLLING_BACK
        && tracker.stage() != Stage.FINISHING) {
      comparisonDue = false;
      following.close();
      comparison.start();
    }
    // This can take longer than the source keeps the revision that the comparison needs.
    if (completedRollback.isPresent() && tracker.stage() == Stage.RETURNED) {
      Rollback completed = completedRollback.get();
      completedRollback = Optional.empty();
      cleanUpAfter(completed);
    }
    comparison.collect();
    if (keeper.isPresent() && guard().knowsActiveLeases()) {
      closeKeeper();
    }
    if (!tracker.stage().awaitsReturn()) {
      parts().status().refreshIfDue();
    }
  }

  private void cleanUpAfter(Rollback rollback) throws IOException, InterruptedException {
    try {
      rollback.cleanUp();
    } catch (LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log(
              "cannot clean up after the rollback; the source's surplus leases expire by themselves");
    } finally {
      closeRecording();
    }
    parts().status().refresh(Phase.AWAIT_CLIENTS);
  }

  @Override
  public boolean isProving() {
    return comparison.isRunning();
  }

  @Override
  public Optional<VerificationException> proofFailure() {
    return comparison.failure();
  }

  @Override
  public void retryProof() {
    comparison.start();
  }

  @Override
  public RemainingClients clients() {
    return withWatchers(guard().clients(), guard());
  }

  /** Leases are named first, since they are the greater risk. */
  private RemainingClients withWatchers(RemainingClients clients, LeaseGuard guard) {
    return clients.haveLeft() && awaitsWatchers(clients)
        ? guard.watchers().map(clients::with).orElse(clients)
        : clients;
  }

  /** Watchers need not leave by themselves if the migration ends by stopping their side. */
  private boolean awaitsWatchers(RemainingClients clients) {
    boolean retires =
        clients.side().equals("source")
            ? run.options().retiresSource()
            : run.options().machines().isPresent();
    return !retires && !tracker.consent().covers(Harm.Kind.CLIENTS_LEFT_BEHIND);
  }

  @Override
  public String adviceOnRemainingClients() {
    return "move these clients off the "
        + clients().side()
        + " first, backup agents too; if you finish anyway, "
        + (clients().connections().isPresent()
            ? "they are served old values"
            : "a lock can get two holders");
  }

  @Override
  public void rollBack(MigrationRequest request) throws IOException, InterruptedException {
    following.close();
    closeKeeper();
    Rollback rollback = new Rollback(run, data, guard(), parts().recording());
    comparisonDue |= comparison.isRunning();
    if (comparison.isRunning()) {
      comparison.close(); // Its downloads would slow the replay.
    }
    rollback.run(request);
    guard().turnAround();
    tracker.showRollback(Optional.empty());
    comparison.close();
    comparisonDue = true;
    completedRollback = Optional.of(rollback);
  }

  @Override
  public void reopenSource() throws IOException, InterruptedException {
    if (completedRollback.filter(Rollback::hasLiftedFence).isEmpty()) {
      tracker.waitFor("the source's fence to be lifted");
      run.fence().lower();
      tracker.noteResult(Event.UNFENCED, Map.of());
    }
    if (completedRollback.isPresent()) {
      completedRollback.get().revokeExpiredLeases();
    }
  }

  @Override
  public void undoRollback(boolean forced) throws IOException, InterruptedException {
    tracker.waitFor("the destination to be reopened after an interrupted rollback");
    new Rollback(run, data, guard(), parts().recording()).undo("it was interrupted", forced);
    LOG.atWarn()
        .log("a rollback was interrupted; the destination takes writes again until you repeat it");
  }

  /** First checks that the destination takes writes. It may be full, for example. */
  @Override
  public void detachSource(boolean forced) throws IOException, InterruptedException {
    if (forced && !run.options().retiresSource()) {
      return;
    }
    Set<AlarmType> alarms = run.retries(RELEASE_STALL).insist(run.destination()::alarms);
    if (!alarms.isEmpty()) {
      throw new LodestoneException(
          "the destination has a " + alarms.iterator().next() + " alarm and refuses writes",
          "fix the cause, run etcdctl alarm disarm there, and try again");
    }
    machines.retireSource(forced);
  }

  @Override
  public void end(boolean forced) throws IOException, InterruptedException {
    RemainingClients clients = guard().clients();
    if (!forced && awaitsWatchers(clients)) {
      guard()
          .metricsError()
          .ifPresent(
              reason ->
                  tracker.leaveUndone(
                      "nobody has checked that all watchers have left the "
                          + clients.side()
                          + ": "
                          + reason));
    }
    if (!tracker.position().retired() && (!clients.haveLeft() || clients.error().isPresent())) {
      LOG.atWarn()
          .addKeyValue("reason", clients.error().orElse(clients.summary()))
          .log(
              "leases are no longer protected; stop the "
                  + clients.side()
                  + " and keep it stopped, or a lock can get two holders");
    }
    closeKeeper();
    try {
      releaseLeases();
    } catch (LodestoneException e) {
      tracker.checkStopRequest();
      if (!forced) {
        setGrace(false);
        throw e;
      }
      tracker.leaveUndone(e.getMessage() + "; they must be revoked when their clients end");
    }
    if (tracker.stage().awaitsReturn()) {
      machines.undo();
    } else {
      machines.complete();
      parts().status().refresh(Phase.DONE);
    }
  }

  private void releaseLeases() throws InterruptedException {
    LeaseGuard guard = guard();
    tracker.waitFor("the leases to get their own TTLs");
    guard.protect(LeaseGuard.Protection.NONE);
    guard.tick();
    for (long left = guard.unreleased(); left > 0; left = guard.unreleased()) {
      long before = left;
      if (!tracker.pauseUntil(
          () -> guard.unreleased() < before || guard.unreleased() == 0, RELEASE_STALL)) {
        throw new LodestoneException(
                "cannot give "
                    + Quantities.count(left, "lease")
                    + " their own TTLs back, so they may never expire"
                    + guard.releaseObstacle().map(reason -> ": " + reason).orElse(""),
                "check that the cluster in use answers; restart its members with lease checkpointing, or open their peer ports to this machine")
            .remediedBy(MigrationRemedy.FORCE_FINISH);
      }
    }
  }

  private void closeKeeper() throws IOException {
    Optional<Closeable> open = keeper;
    keeper = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }

  private void closeRecording() throws IOException {
    Optional<RollbackRecording> recording = parts.flatMap(Parts::recording);
    if (recording.isPresent()) {
      recording.get().close();
    }
  }

  @Override
  public void close() throws IOException {
    comparison.close();
    parts.map(Parts::guard).ifPresent(LeaseGuard::close);
    try (machines) {
      closeRecording();
    } finally {
      closeKeeper();
    }
  }
}
