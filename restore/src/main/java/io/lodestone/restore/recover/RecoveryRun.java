package io.lodestone.restore.recover;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.AgentUnit;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.recover.Journal.Stage;
import io.lodestone.restore.recover.RecoveryListener.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Leads all machines through each step before the next one. Confined to one thread. */
final class RecoveryRun {
  /** Longer than the longest delay of the kubelet before it restarts a container. */
  static final Duration START_TIMEOUT = Duration.ofMinutes(6);

  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(2);
  private static final long PROBE_MILLIS = 100;

  /** systemd gives up on a member that waits long for its quorum. */
  private static final Duration START_AGAIN = Duration.ofSeconds(20);

  /** Members of a busy cluster can take half a minute to find each other. */
  private static final int RESTARTS_BEFORE_LOG = 3;

  private final RecoveryHosts hosts;
  private final RecoveryListener listener;

  private interface Action {
    void on(RecoveryHost host) throws IOException, InterruptedException;
  }

  RecoveryRun(RecoveryHosts hosts, RecoveryListener listener) {
    this.hosts = hosts;
    this.listener = listener;
  }

  List<RecoveredMember> recover(
      RecoveryOverview overview, RecoverySource source, Duration quorumTimeout)
      throws IOException, InterruptedException {
    for (int i = 0; i < hosts.all().size(); i++) {
      hosts.all().get(i).steps().begin(overview.plan(), overview.hosts().get(i).member());
    }
    if (overview.origin() != RecoveryOverview.Origin.FINISHED) {
      provide(overview.plan(), source);
      each(Step.RESTORE, RecoveryHost::stage);
      inParallel(Step.STOP, RecoveryHost::stop);
      each(Step.REPLACE, RecoveryHost::replace);
      inParallel(Step.START, RecoveryHost::startMember);
      long deadline = System.nanoTime() + quorumTimeout.toNanos();
      each(Step.AWAIT_QUORUM, host -> awaitQuorum(host, deadline, overview.elsewhere()));
      source.recordStart(overview.plan());
      each(Step.PROVE, RecoveryHost::prove);
    }
    inParallel(
        Step.FINISH, host -> host.startDependents(Comparators.min(quorumTimeout, START_TIMEOUT)));
    List<RecoveredMember> members = new ArrayList<>();
    for (RecoveryHosts.Host host : hosts.all()) {

      members.add(RecoveredMember.of(host.name(), host.steps().finish()));
    }
    if (overview.hosts().stream().allMatch(RecoveryOverview.Host::restoresAgent)
        && isOriginalStillBackedUp(overview.plan(), source)) {
      listener.warning(
          "the original cluster is still being backed up, so this is a copy, and its agent is not started");
    } else if (startAgents(overview) > 0) {
      awaitBackup(overview, source);
    }
    return members;
  }

  /** The probes cannot see a cluster in another network, but its backup shows that it runs. */
  private boolean isOriginalStillBackedUp(RecoveryPlan plan, RecoverySource source)
      throws InterruptedException {
    try {
      return source
          .newestPoint()
          .filter(
              newest ->
                  newest.revision() < plan.newRevision()
                      && newest.knownUntil().isAfter(plan.madeAt()))
          .isPresent();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning(
          "cannot tell whether the original cluster is still backed up: " + e.getMessage());
      return false;
    }
  }

  /** Returns how many were started. The cluster is back, so a failure is only a warning. */
  private int startAgents(RecoveryOverview overview) throws InterruptedException {
    int started = 0;
    for (int i = 0; i < hosts.all().size(); i++) {
      RecoveryHosts.Host host = hosts.all().get(i);
      try {
        if (overview.hosts().get(i).restoresAgent()) {
          host.steps().startAgent();
          listener.agentStarted(host.name());
          started++;
        }
      } catch (IOException | LodestoneException e) {
        listener.warning("cannot start the backup agent: " + e.getMessage());
      }
    }
    return started;
  }

  private void awaitBackup(RecoveryOverview overview, RecoverySource source)
      throws InterruptedException {
    RecoveryPlan plan = overview.plan();
    // A store takes its cluster id from its own flags.
    boolean store = overview.hosts().get(0).installation().kind() == Installation.Kind.STORE;
    Stopwatch waited = Stopwatch.createStarted();
    String reason = "";
    while (waited.elapsed().compareTo(BACKUP_TIMEOUT) < 0) {
      try {
        long revision =
            source.backedUpSince(plan.madeAt(), id -> store || id == plan.cluster().clusterId());
        if (revision >= plan.newRevision()) {
          listener.backupResumed(revision);
          return;
        }
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        reason = " (" + e.getMessage() + ")";
      }
      TimeUnit.SECONDS.sleep(1);
    }
    listener.warning(
        "the recovered cluster is not backed up yet"
            + reason
            + "; see 'journalctl -u "
            + AgentUnit.UNIT
            + "'");
  }

  private void provide(RecoveryPlan plan, RecoverySource source)
      throws IOException, InterruptedException {
    List<RecoveryHosts.Host> lacking =
        hosts.all().stream().filter(host -> !host.reached(plan, Stage.STAGED)).toList();
    if (hosts.local().isPresent()) {
      hosts.local().get().use(source.restore(plan.point()).reportingTo(listener));
    } else if (!lacking.isEmpty()) {
      listener.step(
          Step.SEND,
          lacking.stream().map(RecoveryHosts.Host::name).collect(Collectors.joining(", ")));
      hosts.send(source.restore(plan.point()).reportingTo(listener), lacking);
    }
  }

  private void awaitQuorum(RecoveryHost host, long deadline, List<String> elsewhere)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    int restarts = 0;
    for (Optional<String> reason = host.probe(); reason.isPresent(); reason = host.probe()) {
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            "the recovered member has no quorum yet: "
                + reason.get()
                + ". Its log ends with:\n"
                + host.memberLog(),
            (elsewhere.isEmpty()
                    ? "check the members' logs"
                    : "recover " + String.join(", ", elsewhere) + " too")
                + "; then run the command again to resume");
      }
      if (System.nanoTime() - started > START_AGAIN.toNanos()) {
        if (++restarts == RESTARTS_BEFORE_LOG && elsewhere.isEmpty()) {
          listener.warning("the member has no quorum yet. Its log ends with:");
          host.memberLog().lines().forEach(listener::warning);
        }
        host.startMember();
        started = System.nanoTime();
      }
      TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
    }
  }

  /** All old data are back before any member starts. */
  List<RecoveredMember> undo(List<RecoveryHosts.Host> chosen)
      throws IOException, InterruptedException {
    for (RecoveryHosts.Host host : chosen) {
      listener.step(Step.BRING_BACK, host.name());
      host.steps().bringBack();
    }
    List<RecoveredMember> members = new ArrayList<>();
    for (RecoveryHosts.Host host : chosen) {
      members.add(RecoveredMember.of(host.name(), host.steps().finishUndo()));
    }
    return members;
  }

  private void each(Step step, Action action) throws IOException, InterruptedException {
    for (RecoveryHosts.Host host : hosts.all()) {
      listener.step(step, host.name());
      action.on(host.steps());
    }
  }

  private void inParallel(Step step, Action action) throws IOException, InterruptedException {
    hosts.all().forEach(host -> listener.step(step, host.name()));
    RecoveryHosts.inParallel(
        hosts.all(),
        host -> {
          action.on(host.steps());
          return true;
        });
  }
}
