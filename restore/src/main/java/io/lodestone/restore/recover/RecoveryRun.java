package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.api.Shortfall;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryListener.Step;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.RecoveryShortfalls;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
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

  private static final Duration PROBE_EVERY = Duration.ofMillis(100);

  /** systemd gives up on a member that waits long for its quorum. */
  private static final Duration START_AGAIN = Duration.ofSeconds(20);

  /** Members of a busy cluster can take half a minute to find each other. */
  private static final int RESTARTS_BEFORE_LOG = 3;

  private final RecoveryHosts hosts;
  private final RecoveryOptions options;
  private final Scheduler time;
  private final RecoveryListener listener;
  private final List<Shortfall> shortfalls;

  private interface Action {
    void on(RecoveryHost host) throws IOException, InterruptedException;
  }

  /** Takes over what the steps before this run have left undone. */
  RecoveryRun(RecoveryHosts hosts, RecoveryOptions options, List<Shortfall> earlier) {
    this.shortfalls = new ArrayList<>(earlier);
    this.hosts = hosts;
    this.options = options;
    this.time = hosts.time();
    this.listener = options.listener;
  }

  Recovery.Result recover(RecoveryPlanner.Planned planned)
      throws IOException, InterruptedException {
    CopyCheck copy = new CopyCheck(hosts, options, planned);
    Duration quorumTimeout = options.quorumTimeout;
    RecoveryOverview overview = planned.overview();
    RecoverySource source = planned.source();
    if (overview.origin() != Origin.FINISHED) {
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
      if (!fresh.isEmpty()) {
        copy.lookBeforeStop();
      }
      if (!controlPlanes.isEmpty()) {
        inParallel(controlPlanes, RecoveryHost::stage);
        stop(planned, controlPlanes);
      }
      stop(planned, stopping);
      requireNoLostWrites(planned);
      boolean recorded = !fresh.isEmpty() && record(planned, !replacesOriginal(copy));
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
    checkMembers(overview, members);
    shortfalls.addAll(planned.foreseen());
    if (options.restoresAgent && copy.original() != CopyCheck.Original.LIVES) {
      checkControlPlanes(overview);
    }
    RecoveryOutcome protection = new BackupResumption(hosts, options, planned, copy).run();
    shortfalls.addAll(protection.shortfalls());
    if (protection.backup() == RecoveryOutcome.Backup.RESUMED) {
      checkNodes(source.history().orElseThrow(), planned.plan());
    }
    return new Recovery.Result(members, new RecoveryOutcome(protection.backup(), shortfalls));
  }

  private void checkControlPlanes(RecoveryOverview overview) {
    try {
      shortfalls.addAll(
          ControlPlaneAdvice.of(overview, options.source, options.map).shortfalls(overview));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      shortfalls.add(RecoveryShortfalls.controlPlanesUnknown(e));
    }
  }

  private void checkNodes(RecoveryHistory history, RecoveryPlan plan) {
    try {
      history.lostNodes(plan, options.temporary).ifPresent(shortfalls::add);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      shortfalls.add(RecoveryShortfalls.nodesUnknown(e));
    }
  }

  private boolean replacesOriginal(CopyCheck copy) {
    return options.restoresAgent && copy.original() == CopyCheck.Original.REPLACED;
  }

  private void checkMembers(RecoveryOverview overview, List<RecoveredMember> members)
      throws IOException, InterruptedException {
    members.forEach(
        member ->
            RecoveryShortfalls.unproved(member.member(), member.proof())
                .ifPresent(shortfalls::add));
    for (RecoveryHosts.Host host : members(overview, any -> true)) {
      if (host.steps().exceedsQuota()) {
        shortfalls.add(RecoveryShortfalls.overQuota(host.name()));
      }
    }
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
      RecoveryOverview overview, Predicate<MachinePlan> wanted) {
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
      throw startAgain(planned) ? e : OldCluster.cameBack(e);
    }
  }

  /** Only the database of a stopped member shows all that it has applied. */
  private void requireNoLostWrites(RecoveryPlanner.Planned planned)
      throws IOException, InterruptedException {
    if (options.consent.covers(Harm.Kind.LOST_WRITES)) {
      return;
    }
    List<Harm> harms = planned.lostWrites().findAgain();
    if (!harms.isEmpty()) {
      boolean unused = startAgain(planned);
      options.consent.require(harms);
    }
  }

  /** Gives the plan up on the machines that have their old data, and returns whether all have. */
  private boolean startAgain(RecoveryPlanner.Planned planned)
      throws IOException, InterruptedException {
    List<RecoveryHosts.Host> untouched =
        hosts.all().stream().filter(host -> !host.hasSwapped(planned.plan())).toList();
    List<RecoveredMember> unused = moveBack(untouched);
    if (untouched.size() < hosts.all().size()) {
      return false;
    }
    OptionalWrites.tryWrite(
        "the end of the plan", listener::warning, () -> planned.plans().leave(planned.plan()));
    return true;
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
    // A store chooses its cluster id at its first start, so its agent records the succession.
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

    hosts
        .inParallel(started, host -> host.steps().startDependents(quorumTimeout))
        .values()
        .forEach(
            remarks -> remarks.forEach(one -> one.reportTo(listener::warning, shortfalls::add)));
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
