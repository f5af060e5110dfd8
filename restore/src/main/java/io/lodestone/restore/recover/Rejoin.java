package io.lodestone.restore.recover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.MemberList;
import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.restore.machine.AgentUnit;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.RejoinJournal.Stage;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Replaces one lost, corrupt or diverged member of a cluster that still has a quorum. The member
 * gets its data from the leader as a learner, so no write is lost and no backup is needed.
 *
 * <pre>{@code
 * try (Recovery recovery = Recovery.from(RecoverySource.survivor());
 *     Rejoin rejoin = recovery.rejoin(List.of())) {
 *   Rejoin.Plan plan = rejoin.plan(); // stops and moves nothing
 *   rejoin.run();
 * }
 * }</pre>
 *
 * <p>After a failure or a kill, the same calls continue. Confined to one thread.
 */
public final class Rejoin implements AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

  private final Machine machine;
  private final Request request;
  private final RecoveryListener listener;
  private final StateDirectory state;
  private final ScratchDirectory scratch;
  private final Clock clock = Clock.systemUTC();
  private Optional<Prepared> prepared = Optional.empty();

  /** The steps of a rejoin. */
  public enum Step {
    STOP,
    REMOVE,
    ADD,
    REPLACE,
    START,
    COMPARE,
    PROMOTE,
    FINISH
  }

  /**
   * What a rejoin will do. Ids are in hex.
   *
   * @param voters the client URLs of the members that keep serving
   * @param oldId the member that is removed; empty if the cluster no longer lists it
   */
  public record Plan(
      RecoveryOverview.Origin origin,
      RecoveryOverview.Host host,
      String clusterId,
      List<String> voters,
      Optional<String> oldId) {}

  /**
   * The new voter.
   *
   * @param hashKv the hash that it shared with another voter, as etcdctl prints it
   * @param aside the directory with the old data
   */
  public record Result(String memberId, long hashKv, String aside) {}

  record Request(
      RecoveryHost.Setup setup,
      List<String> clientUrls,
      List<MemberList.Entry> known,
      Duration timeout) {}

  private record Prepared(Plan plan, MemberSetup setup, RejoinJournal journal) {}

  private Rejoin(Machine machine, Request request, RecoveryListener listener, StateDirectory state)
      throws IOException {
    this.machine = machine;
    this.request = request;
    this.listener = listener;
    this.state = state;
    this.scratch = ScratchDirectory.create(state.path(), "scratch");
  }

  static Rejoin open(Machine machine, Request request, RecoveryListener listener)
      throws IOException, InterruptedException {
    StateDirectory state = StateDirectory.open(machine);
    try {
      return new Rejoin(machine, request, listener, state);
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
    MemberSetup setup =
        MemberSetup.find(
            machine,
            unfinished.filter(it -> state.isReplacingFiles(it.aside())).isPresent()
                ? request.setup().replacingFiles()
                : request.setup(),
            unfinished.map(RejoinJournal::installation),
            scratch.path());
    Installation installation = setup.installation();
    requireSupported(installation);
    PeerProbe peers =
        new PeerProbe(setup.probe(request.setup().login()), installation.access().endpoint());

    RemainingCluster cluster = findCluster(setup, peers, last);
    // Not asked earlier, since the first connection of a process can time out on a busy machine.
    Optional<PeerStatus> own = peers.askClientPort(installation.access().endpoint());
    boolean serves =
        own.filter(status -> status.clusterId().equals(cluster.id()) && status.members().size() > 1)
            .isPresent();
    Optional<RejoinJournal> resumed =
        last.filter(
            it -> matches(it, cluster) && (it.underWay() || (serves && hasJustFinished(it))));
    RejoinJournal journal = resumed.isPresent() ? resumed.get() : newJournal(setup, cluster);
    RecoveryOverview.Origin origin =
        resumed
            .map(
                it ->
                    it.underWay()
                        ? RecoveryOverview.Origin.CONTINUED
                        : RecoveryOverview.Origin.FINISHED)
            .orElse(RecoveryOverview.Origin.NEW);
    RecoveryOverview.Host host =
        new RecoveryOverview.Host(
            machine.hostName(), installation.name().orElseThrow(), installation, setup.changes());
    return new Prepared(
        new Plan(origin, host, cluster.id(), cluster.voters(), journal.oldId()), setup, journal);
  }

  private static void requireSupported(Installation installation) {
    if (installation.kind() != Installation.Kind.KUBEADM
        && installation.kind() != Installation.Kind.SYSTEMD) {
      throw new LodestoneException(
          "a rejoin supports etcd under kubeadm or systemd, and this member's setup is "
              + installation.kind(),
          "remove the member, move its data away, and join it as you would a new one");
    }
    if (installation.peerUrls().isEmpty()) {
      throw new LodestoneException(
          "the member's settings have no initial-advertise-peer-urls",
          "configure the member, or give the backup that has this machine's files");
    }
  }

  private RemainingCluster findCluster(
      MemberSetup setup, PeerProbe peers, Optional<RejoinJournal> last)
      throws IOException, InterruptedException {
    List<MemberList.Entry> known = new ArrayList<>(request.known());
    if (last.filter(RejoinJournal::underWay).isEmpty()) {
      known.addAll(configuredMembers(setup));
      Optional<PeerStatus> own = peers.askClientPort(setup.installation().access().endpoint());
      known.addAll(
          own.isPresent()
              ? own.get().members()
              : new SurvivingMember(machine, setup.installation()).storedMembers());
    }
    List<String> urls =
        request.clientUrls().isEmpty()
            ? last.map(RejoinJournal::voters).orElse(List.of())
            : request.clientUrls();
    try {
      return RemainingCluster.find(setup.installation(), peers, urls, known, request.setup().map());
    } catch (LodestoneException e) {
      // If the lost member was the leader, the others may be electing. Any other cause fails again.
      TimeUnit.MILLISECONDS.sleep(RecoveryPlanner.ELECTION.toMillis());
      return RemainingCluster.find(setup.installation(), peers, urls, known, request.setup().map());
    }
  }

  private List<MemberList.Entry> configuredMembers(MemberSetup setup)
      throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(setup.preview());
    Installation found = finder.find(request.setup().installation());
    if (finder.setting(found, "force-new-cluster").stream()
        .anyMatch(value -> value.matches("(?i)t|true|1|yes|on"))) {
      throw new LodestoneException(
          "the member's settings have force-new-cluster, so it would start a cluster of its own",
          "remove that setting");
    }
    return finder.setting(found, "initial-cluster").stream()
        .map(
            member ->
                new MemberList.Entry(
                    "", "", List.of(member.substring(member.indexOf('=') + 1)), List.of(), false))
        .toList();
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
    return journal.changedAt().plus(RecoveryPlanner.JUST_FINISHED).isAfter(clock.instant());
  }

  /** If the others differ, this member may be a good one, and the leader could send it bad data. */
  private RejoinJournal newJournal(MemberSetup setup, RemainingCluster cluster)
      throws IOException, InterruptedException {
    try (EtcdConnection voters = connect(setup, cluster.voters())) {
      new MemberChanges(voters, CHECK_TIMEOUT)
          .retry(
              "comparing the other members",
              () ->
                  new MemberComparison(voters)
                      .ofVoters(
                          voters.endpoints(),
                          "nothing was changed; inspect the cluster to find the member that has diverged, and rejoin that one"));
    }
    Instant now = clock.instant();
    return new RejoinJournal(
        RejoinJournal.VERSION,
        setup.installation(),
        cluster.id(),
        cluster.voters(),
        cluster.own().map(MemberList.Entry::id),
        Optional.empty(),
        DataSwap.asideAt(now),
        Stage.BEGUN,
        Optional.empty(),
        now);
  }

  private EtcdConnection connect(MemberSetup setup, List<String> urls) {
    return EtcdConnection.open(
        setup
            .probe(request.setup().login())
            .options(urls.get(0), CALL_TIMEOUT)
            .withEndpoints(urls.stream().distinct().map(Endpoint::parse).toList()));
  }

  /**
   * Carries out the {@link #plan}. When this returns, the member votes and its API server is ready.
   */
  @CanIgnoreReturnValue
  public Result run() throws IOException, InterruptedException {
    List<String> others = plan().voters();
    boolean restoresAgent = plan().host().restoresAgent();
    MemberSetup setup = prepared.orElseThrow().setup();
    RejoinJournal journal = prepared.get().journal();
    prepared = Optional.empty();
    if (journal.underWay()) {
      try (EtcdConnection voters = connect(setup, others);
          EtcdConnection all =
              connect(
                  setup,
                  Stream.concat(
                          others.stream(), Stream.of(setup.installation().access().endpoint()))
                      .toList())) {
        voters.expectCluster(RejoinRun.parseId(journal.clusterId()));
        all.expectCluster(RejoinRun.parseId(journal.clusterId()));
        journal =
            new RejoinRun(
                    machine,
                    state,
                    journal,
                    new MemberChanges(voters, request.timeout()),
                    listener,
                    clock)
                .run(setup, all, scratch.path(), request.timeout());
      }
    }
    if (restoresAgent) {
      try {
        AgentUnit.of(machine, Path.of(AgentFiles.SETTINGS)).install();
        listener.agentStarted(machine.hostName());
      } catch (IOException | LodestoneException e) {
        listener.warning("cannot start the backup agent: " + e.getMessage());
      }
    }
    return new Result(
        journal.newId().orElseThrow(),
        journal.hashKv().orElseThrow(),
        Path.of(journal.installation().dataDirectory(), journal.aside()).toString());
  }

  @Override
  public void close() throws IOException {
    try (state) {
      scratch.close();
    }
  }
}
