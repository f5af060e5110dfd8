package io.lodestone.restore.rejoin;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.repository.MemberList;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MachinePreparation;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryShortfalls;
import io.lodestone.restore.recover.Environment;
import io.lodestone.restore.recover.RecoveryHost;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.rejoin.Rejoin.Plan;
import io.lodestone.restore.rejoin.Rejoin.Result;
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

/** Plans and runs a {@link Rejoin}, under the lock of its machine. Confined to one thread. */
public final class RejoinJob implements AutoCloseable {
  private final Machine machine;
  private final Request request;
  private final RecoveryListener listener;
  private final StateDirectory state;
  private final LocalMember member;
  private final Scheduler time;
  private final List<Shortfall> shortfalls = new ArrayList<>();
  private Optional<Prepared> prepared = Optional.empty();

  public record Request(
      RecoveryHost.Setup setup,
      List<String> clientUrls,
      List<MemberList.Entry> known,
      DeletedNodes deletedNodes,
      Duration timeout) {}

  private record Prepared(Plan plan, RejoinJournal journal, List<Shortfall> foreseen) {}

  private RejoinJob(
      Machine machine,
      Request request,
      RecoveryListener listener,
      Environment environment,
      StateDirectory state)
      throws IOException {
    this.machine = machine;
    this.request = request;
    this.listener = listener;
    this.state = state;
    this.time = environment.scheduler();
    this.member = environment.memberOn(machine, state.path());
  }

  public static RejoinJob open(
      Machine machine, Request request, RecoveryListener listener, Environment environment)
      throws IOException, InterruptedException {
    StateDirectory state = StateDirectory.open(machine, environment.scheduler());
    try {
      return new RejoinJob(machine, request, listener, environment, state);
    } catch (IOException | RuntimeException e) {
      state.close();
      throw e;
    }
  }

  /**
   * Returns what {@link #run} will do. Fails unless all other voters run and have the same data.
   */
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
    RecoveryHost.Survey survey =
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
    RecoveryOverview.Origin origin =
        resumed
            .map(
                it ->
                    it.underWay()
                        ? RecoveryOverview.Origin.CONTINUED
                        : RecoveryOverview.Origin.FINISHED)
            .orElse(RecoveryOverview.Origin.NEW);
    RecoveryOverview.Remaining remaining =
        switch (journal.stage()) {
          case BEGUN, ADDED -> RecoveryOverview.Remaining.EVERYTHING;
          case STARTING -> RecoveryOverview.Remaining.START;
          case DONE -> RecoveryOverview.Remaining.NOTHING;
        };
    if (!remaining.stopsServices() && !survey.files().replaced().isEmpty()) {
      listener.warning("the data are in place already, so no file is replaced by this run");
    }
    RecoveryOverview.Host host =
        new RecoveryOverview.Host(
            machine.hostName(),
            installation.name().orElseThrow(),
            installation,
            survey.with(remaining).files(),
            remaining,
            preparation);
    return new Prepared(
        new Plan(origin, host, cluster.id(), cluster.voters(), journal.oldId()),
        journal,
        RecoveryShortfalls.notBroughtBack(machine.hostName(), survey));
  }

  /**
   * A backup that is behind, as just after a rollback, may lead to a cluster that is not in use.
   */
  private void requireNotAhead(Installation installation, RemainingCluster cluster)
      throws IOException {
    DataPlace own = DataPlace.inUse(machine, installation);
    long revision = member.storedRevision(own);
    if (revision >= Math.max(2, cluster.revision())
        && member
            .inspect(own)
            .filter(data -> data.clusterId() != Membership.parseId(cluster.id()))
            .isPresent()) {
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
    installation.require(Operation.REJOIN);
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
    return journal.clusterId().equals(cluster.id())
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
        cluster.id(),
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
  public Result run() throws IOException, InterruptedException {
    List<String> others = plan().voters();
    boolean restoresAgent = plan().host().restoresAgent();
    boolean restoresRepair = plan().host().restoresRepair();
    RejoinJournal planned = prepared.orElseThrow().journal();
    RejoinJournal journal = planned;
    shortfalls.clear();
    shortfalls.addAll(prepared.orElseThrow().foreseen());
    prepared = Optional.empty();
    if (planned.underWay()) {
      try (Membership cluster = member.membership(planned.clusterId(), others, request.timeout())) {
        journal =
            new RejoinRun(machine, state, member, planned, listener, time, shortfalls::add)
                .run(
                    cluster,
                    () -> requireOthersVoting(planned, others),
                    request.deletedNodes(),
                    request.timeout());
      }
    }
    try {
      if (restoresAgent) {
        member.startAgent();
        listener.agentStarted(machine.hostName());
      }
    } catch (IOException | LodestoneException e) {
      shortfalls.add(RecoveryShortfalls.agentNotStarted(machine.hostName(), e));
    }
    if (restoresRepair) {
      try {
        member.installRepair();
        listener.repairInstalled(machine.hostName());
      } catch (IOException | LodestoneException e) {
        shortfalls.add(RecoveryShortfalls.repairNotInstalled(machine.hostName(), e));
      }
    }
    shortfalls.forEach(listener::fellShort);
    return new Result(
        journal.newId().orElseThrow(),
        journal.hashKv().orElseThrow(),
        Path.of(journal.installation().dataDirectory(), journal.aside()).toString());
  }

  /** Returns what the last {@link #run} has left undone. */
  public List<Shortfall> shortfalls() {
    return List.copyOf(shortfalls);
  }

  @Override
  public void close() throws IOException {
    try (state) {
      member.close();
    }
  }
}
