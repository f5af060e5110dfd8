package io.lodestone.restore.recover;

import com.google.common.collect.Comparators;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.restore.recover.Journal.Stage;
import io.lodestone.restore.recover.RecoveryListener.Step;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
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

  private static final long PROBE_MILLIS = 100;

  /** systemd gives up on a member that waits long for its quorum. */
  private static final Duration START_AGAIN = Duration.ofSeconds(20);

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
    return members;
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
    boolean logShown = false;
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
                    + "; then run the command again to resume")
            .remediedBy(RecoveryRemedy.UNDO);
      }
      if (System.nanoTime() - started > START_AGAIN.toNanos()) {
        if (!logShown && elsewhere.isEmpty()) {
          listener.warning("the member has no quorum yet. Its log ends with:");
          host.memberLog().lines().forEach(listener::warning);
          logShown = true;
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

  /** Gives each machine a thread for this step, and returns when all of them have ended. */
  private void inParallel(Step step, Action action) throws IOException, InterruptedException {
    List<BackgroundTask<Boolean>> tasks = new ArrayList<>();
    try {
      for (RecoveryHosts.Host host : hosts.all()) {
        listener.step(step, host.name());
        tasks.add(
            BackgroundTask.start(
                "recover-host",
                () -> {
                  action.on(host.steps());
                  return true;
                }));
      }
      for (BackgroundTask<Boolean> task : tasks) {
        boolean unused = task.result();
      }
    } finally {
      tasks.forEach(BackgroundTask::close);
    }
  }
}
