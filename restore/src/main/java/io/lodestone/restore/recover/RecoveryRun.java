package io.lodestone.restore.recover;

import com.google.common.collect.Comparators;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.repository.OptionalWrites;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.restore.machine.systemd.AgentUnit;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.recover.RecoveryListener.Step;
import io.lodestone.restore.recover.RecoveryOverview.Remaining;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Leads all machines through each step before the next one. Confined to one thread. */
final class RecoveryRun {

  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PROBE_EVERY = Duration.ofMillis(100);

  /** systemd gives up on a member that waits long for its quorum. */
  private static final Duration START_AGAIN = Duration.ofSeconds(20);

  /** Members of a busy cluster can take half a minute to find each other. */
  private static final int RESTARTS_BEFORE_LOG = 3;

  private final RecoveryHosts hosts;
  private final Scheduler time;
  private final RecoveryListener listener;

  private interface Action {
    void on(RecoveryHost host) throws IOException, InterruptedException;
  }

  RecoveryRun(RecoveryHosts hosts, RecoveryListener listener) {
    this.hosts = hosts;
    this.time = hosts.time();
    this.listener = listener;
  }

  /**
   * @param isCopy whether the cluster that is backed up stays in use beside the new one
   */
  List<RecoveredMember> recover(
      RecoveryPlanner.Planned planned, boolean isCopy, Duration quorumTimeout)
      throws IOException, InterruptedException {
    RecoveryOverview overview = planned.overview();
    RecoverySource source = planned.source();
    if (overview.origin() != RecoveryOverview.Origin.FINISHED) {
      requireLostBeforeGivingUp(planned);
      planned.plans().publish(overview);
      provide(planned, begin(planned));
      List<RecoveryHosts.Host> fresh = members(overview, work -> work == Remaining.EVERYTHING);
      List<RecoveryHosts.Host> stopping = members(overview, Remaining::stopsServices);
      List<RecoveryHosts.Host> controlPlanes =
          having(
              overview,
              host -> !host.installation().hasMember() && host.remaining().stopsServices());
      each(fresh, Step.RESTORE, host -> host.stage().forEach(listener::warning));
      if (!controlPlanes.isEmpty()) {
        inParallel(controlPlanes, RecoveryHost::stage);
        stop(planned, controlPlanes);
      }
      stop(planned, stopping);
      boolean recorded = !fresh.isEmpty() && record(planned, isCopy);
      each(stopping, Step.REPLACE, RecoveryHost::replace);
      inParallel(controlPlanes, RecoveryHost::replace);
      start(overview, quorumTimeout);
      if (!recorded) {
        source.history().ifPresent(history -> history.recordStart(planned.plan(), time.now()));
      }
      finish(overview, quorumTimeout);
    }
    List<RecoveredMember> members = new ArrayList<>();
    for (RecoveryHosts.Host host : hosts.all()) {
      addMember(members, host, host.steps().finish());
    }
    Optional<String> withheld =
        hasOnlyRestoredAgents(overview)
            ? whyAgentStaysOff(overview.plan(), source)
            : Optional.empty();
    if (withheld.isPresent()) {
      listener.warning(withheld.get());
    } else {
      int agents = startAgents(overview);
      installRepairs(overview);
      if (agents > 0) {
        awaitBackup(overview, source);
      }
    }
    return members;
  }

  /** Giving up an earlier run stops its member if the swap of its data is half done. */
  private void requireLostBeforeGivingUp(RecoveryPlanner.Planned planned)
      throws IOException, InterruptedException {
    if (hosts.journals().stream()
        .anyMatch(it -> it.hasStoppedServices() && !it.plan().equals(planned.plan()))) {
      planned.guard().requireStillLost();
    }
  }

  /** Returns the machines that need the data. */
  private List<RecoveryHosts.Host> begin(RecoveryPlanner.Planned planned)
      throws IOException, InterruptedException {
    List<RecoveryHosts.Host> lacking = new ArrayList<>();
    for (int i = 0; i < hosts.all().size(); i++) {
      RecoveryHosts.Host host = hosts.all().get(i);
      String member = planned.overview().hosts().get(i).member();
      if (host.steps().begin(planned.plan(), member, planned.replacesRunning())) {
        lacking.add(host);
      }
    }
    return lacking;
  }

  private List<RecoveryHosts.Host> members(RecoveryOverview overview, Predicate<Remaining> work) {
    return having(overview, host -> host.installation().hasMember() && work.test(host.remaining()));
  }

  private List<RecoveryHosts.Host> having(
      RecoveryOverview overview, Predicate<RecoveryOverview.Host> wanted) {
    return IntStream.range(0, hosts.all().size())
        .filter(i -> wanted.test(overview.hosts().get(i)))
        .mapToObj(hosts.all()::get)
        .toList();
  }

  /**
   * The prompt and the restore may have taken minutes, and so may the stop. So the old cluster is
   * checked before its members are stopped, and again before their data are moved.
   */
  private void stop(RecoveryPlanner.Planned planned, List<RecoveryHosts.Host> stopping)
      throws IOException, InterruptedException {
    stopping.forEach(host -> listener.step(Step.STOP, host.name()));
    requireStillLost(planned);
    inParallel(stopping, RecoveryHost::stop);
    requireStillLost(planned);
  }

  private void requireStillLost(RecoveryPlanner.Planned planned)
      throws IOException, InterruptedException {
    try {
      planned.guard().requireStillLost();
    } catch (OldCluster.AliveException e) {
      listener.warning("the cluster has come back since the plan was made, so it stays as it is");
      List<RecoveryHosts.Host> untouched =
          hosts.all().stream().filter(host -> !host.hasSwapped(planned.plan())).toList();
      List<RecoveredMember> unused = moveBack(untouched);
      if (untouched.size() < hosts.all().size()) {
        throw OldCluster.cameBack(e);
      }
      OptionalWrites.tryWrite(
          "the end of the plan", listener::warning, () -> planned.plans().leave(planned.plan()));
      throw e;
    }
  }

  /**
   * Records the new cluster before any member can start, so that a kill loses no fact. Returns
   * false if its start revision has to wait, since machines that cannot read the plan would then
   * choose a higher one.
   */
  private boolean record(RecoveryPlanner.Planned planned, boolean isCopy) {
    Optional<RecoveryHistory> history = planned.source().history();
    if (history.isEmpty()) {
      return true;
    }
    RecoveryPlan plan = planned.plan();
    boolean early = planned.plans().reachesAllMachines(planned.overview());
    if (early) {
      history.get().recordStart(plan, time.now());
    }
    // A store takes its cluster id from its own flags, so its agent records the succession.
    if (!isCopy && !planned.overview().recoversStores()) {
      long replaced =
          hosts.all().stream()
              .filter(host -> !host.hasSwapped(plan))
              .mapToLong(host -> host.steps().storedRevision())
              .max()
              .orElse(0);
      history.get().recordSuccession(plan, replaced, time.now());
    }
    return early;
  }

  private void start(RecoveryOverview overview, Duration quorumTimeout)
      throws IOException, InterruptedException {
    List<RecoveryHosts.Host> starting = members(overview, work -> work != Remaining.NOTHING);
    starting.forEach(host -> listener.step(Step.START, host.name()));
    inParallel(starting, RecoveryHost::startMember);
    Deadline deadline = time.deadlineAfter(quorumTimeout);
    each(starting, Step.AWAIT_QUORUM, host -> awaitQuorum(host, deadline, overview.elsewhere()));
  }

  private void finish(RecoveryOverview overview, Duration quorumTimeout)
      throws IOException, InterruptedException {
    each(members(overview, work -> work != Remaining.NOTHING), Step.PROVE, RecoveryHost::prove);
    List<RecoveryHosts.Host> started =
        having(overview, host -> host.remaining() != Remaining.NOTHING);
    started.forEach(host -> listener.step(Step.FINISH, host.name()));
    Duration timeout = Comparators.min(quorumTimeout, LocalMember.START_TIMEOUT);
    hosts
        .inParallel(started, host -> host.steps().startDependents(timeout))
        .values()
        .forEach(warnings -> warnings.forEach(listener::warning));
  }

  /** Some machines never had an agent, such as control planes with external etcd. */
  private boolean hasOnlyRestoredAgents(RecoveryOverview overview) throws IOException {
    List<RecoveryHosts.Host> others = having(overview, host -> !host.restoresAgent());
    if (others.size() == hosts.all().size()) {
      return false;
    }
    for (RecoveryHosts.Host host : others) {
      if (host.steps().runsAgent()) {
        return false;
      }
    }
    return true;
  }

  /** The probes cannot see a cluster in another network, but its backup shows that it runs. */
  private Optional<String> whyAgentStaysOff(RecoveryPlan plan, RecoverySource source)
      throws InterruptedException {
    try {
      return source
          .newestPoint()
          .filter(
              newest ->
                  newest.revision() < plan.newRevision()
                      && newest.knownUntil().isAfter(plan.madeAt()))
          .map(
              newest ->
                  "the original cluster is still being backed up, so this is a copy, and its agent is not started");
    } catch (IOException
        | UncheckedIOException
        | UnreachableStoreException
        | RefusedStoreException e) {
      return Optional.of(
          "the agent is not started, since the repository cannot be asked whether this is a copy: "
              + e.getMessage()
              + ". If it answers within ten minutes, run this command again; later, run 'lodestone backup agent'");
    } catch (LodestoneException e) {
      // After a loss of data or damage, the backup has no newest point until an agent runs.
      listener.warning(
          "cannot tell whether the original cluster is still backed up: " + e.getMessage());
      return Optional.empty();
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

  private void installRepairs(RecoveryOverview overview) throws InterruptedException {
    for (RecoveryHosts.Host host : having(overview, RecoveryOverview.Host::restoresRepair)) {
      try {
        host.steps().installRepair();
        listener.repairInstalled(host.name());
      } catch (IOException | LodestoneException e) {
        listener.repairNotInstalled(host.name(), FailureText.reason(e));
      }
    }
  }

  private void awaitBackup(RecoveryOverview overview, RecoverySource source)
      throws InterruptedException {
    RecoveryPlan plan = overview.plan();
    // A store takes its cluster id from its own flags.
    boolean store = overview.recoversStores();
    Deadline deadline = time.deadlineAfter(BACKUP_TIMEOUT);
    String reason = "";
    while (!deadline.hasPassed()) {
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
      time.sleep(Duration.ofSeconds(1));
    }
    listener.warning(
        "the recovered cluster is not backed up yet"
            + reason
            + "; see 'journalctl -u "
            + AgentUnit.UNIT
            + "'");
  }

  private void provide(RecoveryPlanner.Planned planned, List<RecoveryHosts.Host> lacking)
      throws IOException, InterruptedException {
    if (lacking.isEmpty()) {
      return;
    }
    PointData data = planned.source().data(planned.plan().point()).reportingTo(listener);
    if (hosts.local().isPresent()) {
      hosts.local().get().use(data);
    } else {
      listener.step(
          Step.SEND,
          lacking.stream().map(RecoveryHosts.Host::name).collect(Collectors.joining(", ")));
      hosts.send(data, lacking);
    }
  }

  private void awaitQuorum(RecoveryHost host, Deadline deadline, List<String> elsewhere)
      throws IOException, InterruptedException {
    Deadline restart = time.deadlineAfter(START_AGAIN);
    int restarts = 0;
    for (Optional<String> reason = host.probe(); reason.isPresent(); reason = host.probe()) {
      if (deadline.hasPassed()) {
        throw new LodestoneException(
                "the recovered member has no quorum yet: "
                    + reason.get()
                    + ". Its log ends with:\n"
                    + host.memberLog(),
                (elsewhere.isEmpty()
                        ? "check the members' logs"
                        : "recover " + String.join(", ", elsewhere) + " too")
                    + "; then run the command again to resume"
                    + (elsewhere.isEmpty()
                        ? ""
                        : ". If they are lost for good, undo this recovery, and recover only the remaining machines as the whole cluster"))
            .remediedBy(
                elsewhere.isEmpty()
                    ? new Remedy[0]
                    : new Remedy[] {RecoveryRemedy.UNDO, RecoveryRemedy.NAME_HOSTS});
      }
      if (restart.hasPassed()) {
        if (++restarts == RESTARTS_BEFORE_LOG && elsewhere.isEmpty()) {
          listener.warning("the member has no quorum yet. Its log ends with:");
          host.memberLog().lines().forEach(listener::warning);
        }
        host.startMember();
        restart = time.deadlineAfter(START_AGAIN);
      }
      time.sleep(PROBE_EVERY);
    }
  }

  /** All old data are back before any member starts. */
  List<RecoveredMember> moveBack(List<RecoveryHosts.Host> chosen)
      throws IOException, InterruptedException {
    for (RecoveryHosts.Host host : chosen) {
      listener.step(Step.BRING_BACK, host.name());
      host.steps().bringBack();
    }
    List<RecoveredMember> members = new ArrayList<>();
    for (RecoveryHosts.Host host : chosen) {
      addMember(members, host, host.steps().finishUndo());
    }
    return members;
  }

  private static void addMember(
      List<RecoveredMember> members, RecoveryHosts.Host host, Journal finished) {
    if (finished.installation().hasMember()) {
      members.add(RecoveredMember.of(host.name(), finished));
    }
  }

  private void each(List<RecoveryHosts.Host> chosen, Step step, Action action)
      throws IOException, InterruptedException {
    for (RecoveryHosts.Host host : chosen) {
      listener.step(step, host.name());
      action.on(host.steps());
    }
  }

  private void inParallel(List<RecoveryHosts.Host> chosen, Action action)
      throws IOException, InterruptedException {
    hosts.inParallel(
        chosen,
        host -> {
          action.on(host.steps());
          return true;
        });
  }
}
