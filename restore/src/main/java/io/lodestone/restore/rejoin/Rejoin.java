package io.lodestone.restore.rejoin;

import com.google.common.base.Preconditions;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.JournaledSteps;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.LockedMachine;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryShortfalls;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.state.RejoinJournal.Stage;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataSwap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Replaces one lost, corrupt or diverged member of a cluster that still has a quorum. The member
 * gets its data from the leader as a learner, so no write is lost and no backup is needed.
 *
 * <pre>{@code
 * try (Recovery recovery = Recovery.from(RecoverySource.survivor());
 *     Rejoin rejoin = recovery.rejoin(List.of())) {
 *   Rejoin.Plan plan = rejoin.plan(); // stops and moves nothing
 *   rejoin.run(plan, Consent.NONE);
 * }
 * }</pre>
 *
 * <p>After a failure or a kill, the same calls continue. Confined to one thread.
 */
public final class Rejoin implements Operation<Rejoin.Plan, Rejoin.Result>, AutoCloseable {
  private final LockedMachine locked;
  private final Machine machine;
  private final Request request;
  private final RecoveryListener listener;
  private final StateDirectory state;
  private final LocalMember member;
  private final Scheduler time;
  private final List<Shortfall> shortfalls = new ArrayList<>();
  private Optional<Prepared> prepared = Optional.empty();

  public record Request(
      SurveyRequest setup,
      List<String> clientUrls,
      List<MemberList.Entry> known,
      DeletedNodes deletedNodes,
      Duration timeout) {}

  /**
   * What a rejoin will do. Ids are in hex.
   *
   * @param voters the client URLs of the members that keep serving
   * @param oldId the member that is removed; empty if the cluster no longer lists it
   */
  public record Plan(
      Origin origin,
      MachinePlan host,
      ClusterId clusterId,
      List<String> voters,
      Optional<String> oldId)
      implements io.lodestone.api.Plan {
    @Override
    public List<Target> targets() {
      return origin == Origin.FINISHED
          ? List.of()
          : List.of(new Target.Cluster(clusterId), host.target());
    }
  }

  /**
   * The new voter.
   *
   * @param hashKv the hash that it shared with another voter, as etcdctl prints it
   * @param aside the directory with the old data
   */
  public record Result(String memberId, long hashKv, String aside) {}

  private record Prepared(Plan plan, RejoinJournal journal, List<Shortfall> foreseen) {}

  /** Takes over the lock, which {@link #close} releases. */
  public Rejoin(LockedMachine locked, Request request, RecoveryListener listener) {
    this.locked = locked;
    this.machine = locked.machine();
    this.state = locked.state();
    this.member = locked.member();
    this.time = locked.time();
    this.request = request;
    this.listener = listener;
  }

  /**
   * Returns what {@link #run} will do. Fails unless all other voters run and have the same data.
   */
  @Override
  public Plan plan() throws IOException, InterruptedException {
    if (prepared.isEmpty()) {
      prepared = Optional.of(prepare());
    }
    return prepared.get().plan();
  }

  private Prepared prepare() throws IOException, InterruptedException {
    if (state.journal().filter(Journal::hasStoppedServices).isPresent()) {
      throw new LodestoneException(
              "a recovery is in progress on " + machine.hostName(),
              "rerun the command that started it")
          .remediedBy(RecoveryRemedy.UNDO);
    }
    Optional<RejoinJournal> last = state.rejoinJournal();
    Optional<RejoinJournal> unfinished = last.filter(RejoinJournal::underWay);
    MachineSurvey survey =
        member.find(
            unfinished.filter(it -> state.isReplacingFiles(it.aside())).isPresent()
                ? request.setup().replacingFiles()
                : request.setup(),
            unfinished.map(RejoinJournal::installation),
            Optional.empty());
    Installation installation = survey.installation();
    requireSupported(installation);
    MachinePreparation preparation = member.planPreparation();
    preparation.requireNoProblems();
    survey.warnings().forEach(listener::warning);
    RemainingCluster cluster = findCluster(installation, last);
    member.requireInCluster(cluster.voters());
    if (request.clientUrls().isEmpty()) {
      requireNotAhead(installation, cluster);
    }
    // Not asked earlier, since the first connection of a process can time out on a busy machine.
    Optional<PeerStatus> own = member.peers().askClientPort(installation.access().endpoint());
    boolean serves =
        own.filter(status -> status.clusterId().equals(cluster.id()) && status.members().size() > 1)
            .isPresent();
    Optional<RejoinJournal> resumed =
        last.isPresent() && canResume(last.get(), cluster, serves) ? last : Optional.empty();
    RejoinJournal journal = resumed.isPresent() ? resumed.get() : newJournal(installation, cluster);
    Origin origin =
        resumed.map(it -> it.underWay() ? Origin.CONTINUED : Origin.FINISHED).orElse(Origin.NEW);
    Remaining remaining =
        switch (journal.stage()) {
          case BEGUN, ADDED -> Remaining.EVERYTHING;
          case STARTING -> Remaining.START;
          case DONE -> Remaining.NOTHING;
        };
    if (!remaining.stopsServices() && !survey.files().replaced().isEmpty()) {
      listener.warning("the data are in place already, so no file is replaced by this run");
    }
    MachinePlan host =
        new MachinePlan(
            machine.hostName(),
            installation.name().orElseThrow(),
            installation,
            survey.with(remaining).files(),
            remaining,
            preparation);
    return new Prepared(
        new Plan(origin, host, cluster.id(), cluster.voters(), journal.oldId()),
        journal,
        RecoveryShortfalls.notBroughtBack(machine.hostName(), survey.warnings()));
  }

  /**
   * A backup that is behind, as just after a rollback, may lead to a cluster that is not in use.
   */
  private void requireNotAhead(Installation installation, RemainingCluster cluster)
      throws IOException {
    DataPlace own = DataPlace.inUse(machine, installation);
    long revision = member.storedRevision(own);
    if (revision >= Math.max(2, cluster.revision())
        && member.inspect(own).filter(data -> !data.clusterId().equals(cluster.id())).isPresent()) {
      throw new LodestoneException(
              "this machine has revision "
                  + revision
                  + " of another cluster than "
                  + cluster.id()
                  + " at "
                  + cluster.voters().get(0)
                  + ", which has only revision "
                  + cluster.revision(),
              "choose the cluster to join")
          .remediedBy(RecoveryRemedy.NAME_HEALTHY_MEMBER);
    }
  }

  private boolean canResume(RejoinJournal journal, RemainingCluster cluster, boolean serves)
      throws IOException {
    if (!matches(journal, cluster)) {
      return false;
    }
    if (!journal.underWay()) {
      return serves && journal.hashKv().isPresent() && hasJustFinished(journal);
    }
    // A member that has lost its data again must not come back under the same id.
    return !journal.reached(Stage.STARTING)
        || journal.swapOn(machine).progress() == DataReplacement.Progress.INSTALLED;
  }

  private static void requireSupported(Installation installation) {
    if (!installation.hasMember()) {
      throw new LodestoneException(
          "this machine has no member; its control plane uses " + installation.member().describe(),
          "run the rejoin on the machine of the lost member");
    }
    Platforms.require(installation, io.lodestone.restore.machine.Operation.REJOIN);
    if (installation.peerUrls().isEmpty()) {
      throw new LodestoneException(
          "the member's settings have no initial-advertise-peer-urls",
          "configure the member, or give the backup that has this machine's files");
    }
  }

  private RemainingCluster findCluster(Installation installation, Optional<RejoinJournal> last)
      throws IOException, InterruptedException {
    List<MemberList.Entry> known = new ArrayList<>(request.known());
    if (last.filter(RejoinJournal::underWay).isEmpty()) {
      known.addAll(member.configuredMembers());
      Optional<PeerStatus> own = member.peers().askClientPort(installation.access().endpoint());
      known.addAll(own.isPresent() ? own.get().members() : member.storedMembers());
    }
    List<String> urls =
        request.clientUrls().isEmpty()
            ? last.map(RejoinJournal::voters).orElse(List.of())
            : request.clientUrls();
    try {
      return findCluster(installation, urls, known);
    } catch (LodestoneException e) {
      if (last.filter(RejoinJournal::canBeCancelled).isEmpty()) {
        throw e;
      }
      throw new LodestoneException(
              e.getMessage() + "; an interrupted rejoin has stopped this machine's member",
              "if the cluster needs it for its quorum, start it again. Otherwise: " + e.hint(),
              e)
          .remediedBy(RecoveryRemedy.CANCEL_REJOIN);
    }
  }

  private RemainingCluster findCluster(
      Installation installation, List<String> urls, List<MemberList.Entry> known)
      throws IOException, InterruptedException {
    HostMap map = request.setup().map();
    try {
      return RemainingCluster.find(installation, member.peers(), urls, known, map);
    } catch (LodestoneException e) {
      // If the lost member was the leader, the others may be electing. Any other cause fails again.
      time.sleep(Peers.ELECTION);
      return RemainingCluster.find(installation, member.peers(), urls, known, map);
    }
  }

  private void requireOthersVoting(RejoinJournal journal, List<String> voters)
      throws IOException, InterruptedException {
    if (!matches(journal, findCluster(journal.installation(), voters, List.of()))) {
      throw new LodestoneException(
          "the cluster's members have changed since the plan was made", "run the command again");
    }
  }

  /** A journal is outdated if somebody else has replaced the cluster or this member since. */
  private static boolean matches(RejoinJournal journal, RemainingCluster cluster) {
    Optional<String> listed = cluster.own().map(MemberList.Entry::id);
    return journal.clusterId().equals(cluster.id().toString())
        && (journal.reached(Stage.ADDED)
            ? listed.equals(journal.newId())
            : listed.equals(journal.oldId())
                || cluster.own().stream()
                    .allMatch(member -> member.learner() && member.name().isEmpty()));
  }

  private boolean hasJustFinished(RejoinJournal journal) {
    return journal.changedAt().plus(StateDirectory.JUST_FINISHED).isAfter(time.now());
  }

  /** If the others differ, this member may be a good one, and the leader could send it bad data. */
  private RejoinJournal newJournal(Installation installation, RemainingCluster cluster)
      throws IOException, InterruptedException {
    try (Membership others = member.membership(cluster.id(), cluster.voters(), request.timeout())) {
      others.requireJoinableRelease();
      others.checkQuota(member.quota().orElse(BackendQuota.ASSUMED)).ifPresent(listener::warning);
      others.requireEqualVoters();
    }
    Instant now = time.now();
    return new RejoinJournal(
        RejoinJournal.VERSION,
        installation,
        cluster.id().toString(),
        cluster.voters(),
        cluster.own().map(MemberList.Entry::id),
        Optional.empty(),
        DataSwap.unusedAside(machine, installation, now),
        Optional.empty(),
        Stage.BEGUN,
        Optional.empty(),
        now);
  }

  /**
   * Carries out the {@link #plan}. When this returns, the member votes and its API server is ready.
   */
  @Override
  public Result act(Plan plan, Consent consent) throws IOException, InterruptedException {
    Preconditions.checkArgument(plan.equals(plan()), "this is not the rejoin's current plan");
    List<String> others = plan.voters();
    RejoinJournal planned = prepared.orElseThrow().journal();
    JournaledSteps<Stage, RejoinJournal> steps = new JournaledSteps<>(locked, planned);
    shortfalls.clear();
    shortfalls.addAll(prepared.orElseThrow().foreseen());
    prepared = Optional.empty();
    if (planned.underWay()) {
      try (Membership cluster =
          member.membership(ClusterId.parse(planned.clusterId()), others, request.timeout())) {
        new RejoinRun(locked, steps, cluster, () -> requireOthersVoting(planned, others), listener)
            .run(request.deletedNodes(), request.timeout(), shortfalls::add);
      }
    }
    try {
      if (plan.host().restoresAgent()) {
        member.startAgent();
        listener.agentStarted(machine.hostName());
      }
    } catch (IOException | LodestoneException e) {
      shortfalls.add(RecoveryShortfalls.agentNotStarted(machine.hostName(), e));
    }
    if (plan.host().restoresRepair()) {
      try {
        member.installRepair();
        listener.repairInstalled(machine.hostName());
      } catch (IOException | LodestoneException e) {
        shortfalls.add(RecoveryShortfalls.repairNotInstalled(machine.hostName(), e));
      }
    }
    shortfalls.forEach(listener::fellShort);
    RejoinJournal journal = steps.journal();
    return new Result(
        journal.newId().orElseThrow(),
        journal.hashKv().orElseThrow(),
        Path.of(journal.installation().dataDirectory(), journal.aside()).toString());
  }

  /** Returns what the rejoin has left undone, such as an agent that does not start. */
  @Override
  public List<Shortfall> prove(Plan plan, Result result) {
    return List.copyOf(shortfalls);
  }

  @Override
  public void close() throws IOException {
    locked.close();
  }
}
