package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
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
      each(Step.STOP, RecoveryHost::stop);
      each(Step.REPLACE, RecoveryHost::replace);
      each(Step.START, RecoveryHost::startMember);
      long deadline = System.nanoTime() + quorumTimeout.toNanos();
      each(Step.AWAIT_QUORUM, host -> awaitQuorum(host, deadline, overview.elsewhere()));
      source.recordStart(overview.plan());
      each(Step.PROVE, RecoveryHost::prove);
    }
    List<RecoveredMember> members = new ArrayList<>();
    for (RecoveryHosts.Host host : hosts.all()) {
      listener.step(Step.FINISH, host.name());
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

  private static void awaitQuorum(RecoveryHost host, long deadline, List<String> elsewhere)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    for (Optional<String> reason = host.probe(); reason.isPresent(); reason = host.probe()) {
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
                "the recovered member has no quorum yet: " + reason.get(),
                (elsewhere.isEmpty()
                        ? "check the members' logs"
                        : "recover " + String.join(", ", elsewhere) + " too")
                    + "; then run the command again to resume, or undo it")
            .remediedBy(RecoveryRemedy.UNDO);
      }
      if (System.nanoTime() - started > START_AGAIN.toNanos()) {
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
}
