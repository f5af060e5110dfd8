package io.lodestone.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Attributes;
import io.lodestone.api.etcdserverpb.ClusterMemberAttrSetRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.mvcc.members.MemberChange;
import io.lodestone.mvcc.rocks.DirectoryLock;
import io.lodestone.ports.CloseStack;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.raft.Consensus;
import io.lodestone.raft.ConsensusException;
import io.lodestone.raft.ConsensusListener;
import io.lodestone.raft.FollowerProgress;
import io.lodestone.raft.Peer;
import io.lodestone.raft.RaftConfig;
import io.lodestone.raft.SnapshotTransferListener;
import io.lodestone.raft.ratis.RatisConsensus;
import io.lodestone.raft.ratis.log.DamagedLogException;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.server.cluster.CommittedConfiguration;
import io.lodestone.server.cluster.LastContactTimes;
import io.lodestone.server.cluster.MembersFile.Stored;
import io.lodestone.server.cluster.Membership;
import io.lodestone.server.cluster.PeerProgress;
import io.lodestone.server.cluster.Reconfiguration;
import io.lodestone.server.cluster.ReplicatedMembership;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.lease.LeaseTimes;
import io.lodestone.server.metrics.MemberMetrics;
import io.lodestone.server.peer.CorruptionCheck;
import io.lodestone.server.peer.LeaderCalls;
import io.lodestone.server.peer.LeaderLeaseTimes;
import io.lodestone.server.peer.LeaderMembership;
import io.lodestone.server.peer.PeerRequestHandler;
import io.lodestone.server.proposal.Proposals;
import io.lodestone.server.replication.RaftProposals;
import io.lodestone.server.replication.ReplicatedEngine;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one member of a cluster with several members. If the member takes over a snapshot of the
 * leader's state, its server is restarted. Then clients are disconnected and reconnect.
 */
final class ClusterMember implements RunningMember {
  private static final Logger log = LoggerFactory.getLogger(ClusterMember.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration FOUNDERS_CHECK = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 10;

  /** After this time, a member that the others have not taken in yet logs that it still waits. */
  private static final Duration LONG_JOIN = Duration.ofSeconds(10);

  /**
   * As in etcd, a member that was silent for longer does not count as available for changes of
   * members.
   */
  private static final Duration HEARD_WITHIN = Duration.ofSeconds(5);

  private final StoreConfig config;
  private final Stored self;
  private final MemberEnvironment environment;
  private final CloseStack closeables = new CloseStack();
  private final Path engineLock;
  private final ReplicatedEngine engine;
  private final RaftProposals proposals;
  private final Consensus<ApplyResult> consensus;
  private final LeaderCalls leaderCalls;
  private final PeerRequestHandler answers;
  private final MemberMetrics metrics;
  private final LastContactTimes heard = new LastContactTimes(HEARD_WITHIN);
  private final CommittedConfiguration counted = new CommittedConfiguration();
  private final Reconfiguration reconfiguration;
  private final AtomicBoolean publishing = new AtomicBoolean();
  private final Object servingLock = new Object();
  private volatile boolean published;
  private volatile boolean stopped;
  private volatile RunningServices serving;

  /**
   * The URLs of the ports that were opened last, which are closed while the leader's state is taken
   * over.
   */
  private volatile List<ListenUrl> clientUrls = List.of();

  @GuardedBy("servingLock")
  private boolean open;

  /** Whether the leader's state is being taken over. Meanwhile, there is nothing to serve. */
  @GuardedBy("servingLock")
  private boolean installingSnapshot;

  /** Whether this object closes the engine and the services. */
  private volatile boolean owner;

  private boolean closed;

  /** The engine of a single member that becomes part of a cluster, and the services that use it. */
  record SingleMember(Engine engine, RunningServices serving) {}

  /** Starts a member. When this returns, clients can connect. */
  ClusterMember(
      StoreConfig config, Stored self, EngineOptions options, MemberEnvironment environment)
      throws IOException {
    this(config, self, options, environment, Optional.empty());
  }

  /**
   * Takes over a member that was alone until now. Its engine has the table of members, is on disk,
   * and accepts nothing meanwhile. When this returns, the member leads, and this object closes the
   * engine and the services. If this fails, both are left as they were.
   */
  ClusterMember(
      StoreConfig config,
      Stored self,
      EngineOptions options,
      MemberEnvironment environment,
      SingleMember alone)
      throws IOException {
    this(config, self, options, environment, Optional.of(alone));
  }

  private ClusterMember(
      StoreConfig config,
      Stored self,
      EngineOptions options,
      MemberEnvironment environment,
      Optional<SingleMember> alone)
      throws IOException {
    this.config = config;
    this.self = self;
    this.environment = environment;
    this.owner = alone.isEmpty();
    this.published = alone.isPresent();
    this.metrics =
        alone.map(before -> before.serving().memberMetrics()).orElseGet(MemberMetrics::new);
    DataDirectory dataDir = new DataDirectory(config.dataDir());
    this.engineLock = DirectoryLock.file(dataDir.engine());
    try {
      engine = engine(dataDir, options, alone);
      closeables.add(this::closeEngine);
      environment.files().keep(engineLock);
      boolean comesBack = alone.isEmpty() && !config.forceNewCluster() && !members().isEmpty();
      if (alone.isPresent()) {
        PrivateFiles.claimDirectory(dataDir.raft());
      } else {
        begin(dataDir);
      }
      boolean joins = members().isEmpty();
      proposals = new RaftProposals(engine, self.localId(), config.electionTimeout());
      leaderCalls = new LeaderCalls(proposals::consensus, requestTimeout());
      answers =
          new PeerRequestHandler(
              self.clusterId(),
              engine::engine,
              proposals,
              new ReplicatedMembership(
                  this::members,
                  proposals,
                  this::contacts,
                  config.strictReconfigCheck(),
                  metrics,
                  Clock.systemUTC()),
              task -> serving.background().execute(task));
      closeables.add(this::closeServing);
      serving = alone.isPresent() ? alone.get().serving() : serve(engine.engine());
      CorruptionCheck corruption = corruptionCheck();
      if (alone.isEmpty() && config.corruption().atStart()) {
        corruption.beforeStart();
      }
      Changes changes = new Changes(alone.isPresent());
      consensus = closeables.add(openConsensus(raftConfig(dataDir, joins), engine, changes));
      environment.files().keep(consensus.lockFile());
      closeables.add(() -> environment.files().release(consensus.lockFile()));
      counted.begin(consensus.peers());
      reconfiguration = new Reconfiguration(consensus, this::members, self.localId(), heard);
      proposals.begin(consensus);
      closeables.add(this::closePorts);
      if (alone.isPresent()) {
        takeOver();
      } else {
        if (joins || comesBack) {
          catchUp(joins);
        }
        openPorts();
      }
      tickRegularly();
      if (awaitsFirstLeader()) {
        watchOtherFounders();
      }
      compareRegularly(corruption);
    } catch (IOException | RuntimeException e) {
      closeables.close();
      throw e;
    }
  }

  private static RatisConsensus<ApplyResult> openConsensus(
      RaftConfig raft, ReplicatedEngine engine, Changes changes) throws IOException {
    try {
      return RatisConsensus.open(raft, engine, changes);
    } catch (DamagedLogException e) {
      throw new CorruptDataException(
          "the Raft log is damaged: " + e.getMessage(),
          "check the disk; then remove this member, and add it again with an empty data directory."
              + " If the others are lost too, --force-new-cluster continues with what this member"
              + " had applied",
          e);
    }
  }

  private ReplicatedEngine engine(
      DataDirectory dataDir, EngineOptions options, Optional<SingleMember> alone)
      throws IOException {
    return alone.isPresent()
        ? new ReplicatedEngine(dataDir.engine(), options, new Clients(), alone.get().engine())
        : new ReplicatedEngine(dataDir.engine(), options, new Clients());
  }

  /**
   * Waits until a member that was alone leads, so that its waiting clients need not wait for an
   * election as well.
   */
  private void takeOver() throws IOException {
    try {
      consensus.readBarrier().join();
    } catch (CompletionException e) {
      throw new IOException(
          "this member did not become the leader: " + e.getCause().getMessage(), e);
    }
    synchronized (servingLock) {
      open = true;
      clientUrls = serving.clientUrls();
    }
    owner = true;
  }

  /**
   * Prepares the table of members. The members of a new cluster all begin with the same table, as
   * their first command.
   */
  private void begin(DataDirectory dataDir) throws IOException {
    PrivateFiles.claimDirectory(dataDir.raft());
    Engine first = engine.engine();
    if (first.members().removed().contains(self.localId())) {
      throw new LodestoneException(
          "the member " + Long.toHexString(self.localId()) + " has been removed from its cluster",
          "to rejoin, it needs an empty data directory, and must be added again (member add)");
    }
    if (config.forceNewCluster()) {
      continueAlone(dataDir);
    } else if (self.members().size() > 1 && first.members().all().isEmpty()) {
      change(self.members().stream().<MemberChange>map(MemberChange.Present::new).toList());
    }
  }

  /**
   * Continues with the state that is applied on this member. It becomes the only member, and a
   * voter; the others are removed.
   */
  private void continueAlone(DataDirectory dataDir) throws IOException {
    List<Member> known = members().isEmpty() ? self.members() : members();
    List<MemberChange> changes = new ArrayList<>();
    for (Member member : known) {
      changes.add(
          member.getID() == self.localId()
              ? new MemberChange.Present(member.toBuilder().setIsLearner(false).build())
              : new MemberChange.Removed(member.getID()));
    }
    change(changes);
    DurableFiles.deleteTree(dataDir.raft());
    PrivateFiles.claimDirectory(dataDir.raft());
    log.atWarn().addKeyValue("removed", changes.size() - 1).log("forced a new cluster of one");
  }

  private void change(List<MemberChange> changes) throws IOException {
    Engine now = engine.engine();
    now.changeMembers(
        now.appliedIndex() + 1, Math.max(1, now.appliedTerm()), changes, Durability.SYNCED);
  }

  private RaftConfig raftConfig(DataDirectory dataDir, boolean joins) throws IOException {
    PeerListenAddress listener = PeerListenAddress.of(config);
    listener.requireFree();
    return new RaftConfig(
        self.clusterId(),
        self.localId(),
        joins ? RaftConfig.Start.JOIN : RaftConfig.Start.NEW,
        Reconfiguration.peers(joins ? self.members() : members()),
        listener.host(),
        listener.port(),
        dataDir.raft(),
        config.heartbeatInterval(),
        config.electionTimeout(),
        requestTimeout(),
        config.snapshotCount(),
        config.catchUpEntries(),
        listener.tls());
  }

  private Duration requestTimeout() {
    return RaftConfig.requestTimeout(config.electionTimeout());
  }

  private PeerProgress contacts() {
    return reconfiguration;
  }

  private List<Member> members() {
    return engine.engine().members().all();
  }

  private RunningServices serve(Engine current) throws IOException {
    RunningServices made =
        new RunningServices(
            config,
            current,
            new RunningServices.Identity(self.clusterId(), self.localId()),
            membership(),
            leaseTimes(),
            proposals,
            metrics);
    environment.endOn(made.failure());
    return made;
  }

  /**
   * Waits until the other members have taken this one in, and it has caught up with them. As in
   * etcd, it serves no clients before that. Its data would be old, and clients would be
   * disconnected if it took over the leader's state. Also, somebody who sees it serve might remove
   * another member. Unlike in etcd, a member that comes back does not wait for ever if no leader is
   * elected. A member that {@code joins} does, since it has nothing to serve yet.
   */
  private void catchUp(boolean joins) throws IOException {
    long began = System.nanoTime();
    boolean reported = false;
    try {
      while (!stopped
          && (joins || consensus.leader() != 0 || !isLonger(began, config.electionTimeout()))) {
        if (consensus.leader() != 0 && counted.has(self.localId())) {
          if (hasCaughtUp()) {
            return;
          }
        } else {
          reported = reported || logLongJoin(began);
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      // The thread's interrupt flag is not set again, because it would disturb the closing that
      // follows.
      throw new InterruptedIOException("interrupted while this member caught up with the others");
    }
    if (!stopped) {
      log.atInfo().log("no leader is known; serving local data");
    }
  }

  private static boolean isLonger(long beganNanos, Duration time) {
    return System.nanoTime() - beganNanos >= time.toNanos();
  }

  /** Logs that the member still waits. Returns false while it is too early for that. */
  private boolean logLongJoin(long beganNanos) {
    if (!isLonger(beganNanos, LONG_JOIN)) {
      return false;
    }
    log.atWarn()
        .addKeyValue(
            "hint",
            "a majority of the members must be running, and so must any member that was"
                + " added recently")
        .log("the other members have not accepted this one yet; it serves no clients until then");
    return true;
  }

  private boolean hasCaughtUp() throws InterruptedException {
    try {
      consensus.readBarrier().get();
      return true;
    } catch (ExecutionException e) {
      log.atInfo().addKeyValue("why", e.getCause().getMessage()).log("has not caught up yet");
      return e.getCause() instanceof ConsensusException failure
          && failure.reason() == ConsensusException.Reason.STOPPED;
    }
  }

  /**
   * Opens the ports. First waits if the member is taking over the leader's state, as it may do
   * after it has joined.
   */
  private void openPorts() throws IOException {
    synchronized (servingLock) {
      try {
        while (installingSnapshot) {
          servingLock.wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while installing the leader's state");
      }
      open = true;
      openNow();
    }
  }

  @GuardedBy("servingLock")
  private void openNow() throws IOException {
    environment.startup().close();
    serving.openPorts();
    clientUrls = serving.clientUrls();
  }

  private void closeEngine() {
    if (owner) {
      engine.close();
    }
  }

  private void closeServing() {
    if (owner) {
      serving.close();
    }
  }

  /**
   * Closes the ports for good, even if the leader's state is being taken over, which would open
   * them again.
   */
  private void closePorts() {
    if (owner) {
      synchronized (servingLock) {
        open = false;
        environment.startup().close();
      }
      serving.closePorts();
    }
  }

  /** The proposals of this member, for services that run already. */
  Proposals proposals() {
    return proposals;
  }

  /** The list of members, for the same services. */
  Membership membership() {
    return new LeaderMembership(
        leaderCalls, proposals, this::members, counted, self.localId(), requestTimeout());
  }

  /** The times of leases, for the same services. */
  LeaseTimes leaseTimes() {
    return new LeaderLeaseTimes(leaderCalls);
  }

  private void tickRegularly() {
    PeriodicTasks.withFixedDelay(timer("store-cluster"), Duration.ZERO, TICK, this::tick);
  }

  /** Whether this member begins a cluster with others, and has never taken part in it. */
  private boolean awaitsFirstLeader() {
    return self.members().size() > 1
        && consensus.leader() == 0
        && members().stream().allMatch(member -> member.getClientURLsCount() == 0);
  }

  /** Stops this member if the others began with other data, since it would wait for ever. */
  private void watchOtherFounders() {
    ScheduledExecutorService timer = timer("store-founders");
    Runnable check =
        () -> {
          try {
            if (awaitsFirstLeader()) {
              ExistingCluster.requirePossibleQuorum(config, self);
            } else {
              timer.shutdown();
            }
          } catch (LodestoneException e) {
            timer.shutdown();
            log.atError().addKeyValue("hint", e.hint()).log(e.getMessage());
            environment.ended().accept(Optional.of(e));
          } catch (IOException e) {
            log.atWarn().setCause(e).log("cannot ask the other members for their cluster id");
          }
        };
    PeriodicTasks.withFixedDelay(timer, FOUNDERS_CHECK, check);
  }

  private ScheduledExecutorService timer(String name) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons(name));
    closeables.add(timer::shutdownNow);
    return timer;
  }

  private CorruptionCheck corruptionCheck() throws IOException {
    return new CorruptionCheck(
        self.localId(),
        answers,
        engine::engine,
        this::others,
        PeerListenAddress.of(config).tls(),
        proposals);
  }

  private List<Peer> others() {
    return members().stream()
        .filter(member -> member.getID() != self.localId())
        .map(Reconfiguration::peer)
        .toList();
  }

  private void compareRegularly(CorruptionCheck corruption) {
    Optional<Duration> each = config.corruption().each();
    Optional<Duration> eachCompaction = config.corruption().eachCompaction();
    if (each.isEmpty() && eachCompaction.isEmpty()) {
      return;
    }
    ScheduledExecutorService comparing = timer("store-compare");
    each.ifPresent(time -> regularly(comparing, time, corruption::compareNow));
    eachCompaction.ifPresent(time -> regularly(comparing, time, corruption::compareCompactions));
  }

  private void regularly(ScheduledExecutorService executor, Duration time, Runnable comparison) {
    Runnable whileLeading =
        () -> {
          try {
            if (consensus.leads()) {
              comparison.run();
            }
          } catch (RuntimeException e) {
            log.atWarn().setCause(e).log("the members could not be compared this time");
          }
        };
    PeriodicTasks.withFixedDelay(executor, time, whileLeading);
  }

  private void tick() {
    if (!published) {
      publish();
    }
    reconfiguration.tick();
  }

  /** Tells the others this member's name and client URLs, until they know. */
  private void publish() {
    Optional<Member> known =
        members().stream().filter(member -> member.getID() == self.localId()).findFirst();
    if (known.isPresent() && known.get().equals(InitialMembership.published(known.get(), config))) {
      published = true;
      serving.logStart();
      return;
    }
    if (known.isEmpty() || publishing.getAndSet(true)) {
      return;
    }
    Member wanted = InitialMembership.published(known.get(), config);
    Attributes attributes =
        Attributes.newBuilder()
            .setName(wanted.getName())
            .addAllClientUrls(wanted.getClientURLsList())
            .build();
    var unused =
        proposals
            .propose(
                InternalRaftRequest.newBuilder()
                    .setClusterMemberAttrSet(
                        ClusterMemberAttrSetRequest.newBuilder()
                            .setMemberID(self.localId())
                            .setMemberAttributes(attributes))
                    .build())
            .whenComplete((applied, failure) -> publishing.set(false));
  }

  @GuardedBy("servingLock")
  private void back() {
    installingSnapshot = false;
    servingLock.notifyAll();
  }

  /** Closes the services before the engine is replaced, and starts them again afterwards. */
  private final class Clients implements ReplicatedEngine.Users {
    @Override
    public void leave() {
      log.atInfo().log("installing the leader's state; clients are disconnected meanwhile");
      synchronized (servingLock) {
        installingSnapshot = true;
      }
      serving.closePorts();
      synchronized (servingLock) {
        if (open) { // else it has not served yet, or ends
          environment.startup().open();
        }
      }
      serving.close();
      environment.files().release(engineLock);
    }

    @Override
    public void enter(Engine next) throws IOException {
      environment.files().keep(engineLock);
      synchronized (servingLock) {
        serving = serve(next);
        if (open) {
          openNow();
        }
        back();
      }
    }

    @Override
    public void alarm(InternalRaftRequest alarm) {
      var unused =
          proposals
              .propose(alarm)
              .whenComplete(
                  (applied, failure) -> {
                    if (failure != null) {
                      log.atWarn().setCause(failure).log("cannot raise an alarm");
                    }
                  });
    }
  }

  /** The callbacks of the consensus. */
  private final class Changes implements ConsensusListener {
    /** Whether the first leader continues the leases, because it has kept them until now. */
    private boolean leasesGoOn;

    private Changes(boolean leasesGoOn) {
      this.leasesGoOn = leasesGoOn;
    }

    @Override
    public void leaderChanged(long term, long leader) {
      log.atInfo()
          .addKeyValue("term", term)
          .addKeyValue("leader", Long.toHexString(leader))
          .log(leader == 0 ? "lost the leader" : "found a leader");
      proposals.leaderChanged(leader);
      if (leasesGoOn) {
        leasesGoOn = leader == 0;
      } else if (leader == self.localId()) {
        engine.engine().leases().promote(config.electionTimeout());
      } else {
        engine.engine().leases().demote();
      }
    }

    @Override
    public void roundTrip(long id, Duration time) {
      heard.answered(id);
      metrics.roundTrip(id, time);
    }

    @Override
    public SnapshotTransferListener sending(long id) {
      return metrics.sending(id);
    }

    @Override
    public SnapshotTransferListener receiving(long id) {
      return metrics.receiving(id);
    }

    @Override
    public SnapshotTransferListener installing() {
      return metrics.installing();
    }

    @Override
    public void unreachable(long id) {
      heard.unreachable(id);
    }

    @Override
    public CompletableFuture<ByteBuffer> answer(ByteBuffer request) {
      return answers.answer(request);
    }

    @Override
    public void peersChanged(List<Peer> peers) {
      if (counted.set(peers)) {
        log.atInfo().addKeyValue("peers", peers).log("the members of the log have changed");
      }
    }

    @Override
    public void stopped(Optional<Throwable> cause) {
      stopped = true;
      synchronized (servingLock) {
        back();
      }
      if (cause.isPresent()) {
        log.atError().log("this member has stopped participating, and is shutting down");
      } else {
        log.atInfo().log(
            "the member has been permanently removed from the cluster and is shutting down");
      }
      environment.ended().accept(cause);
    }
  }

  @Override
  public List<ListenUrl> clientUrls() {
    return clientUrls;
  }

  @Override
  public long work() {
    return serving.work();
  }

  @Override
  public CompletableFuture<Void> replicateEmptyEntry() {
    return consensus.replicateEmptyEntry();
  }

  /**
   * Closes this member. A leader hands over leadership first, so that the others need not wait for
   * an election.
   */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      boolean answering = !stopped && consensus.leader() != 0;
      handOver();
      if (answering) {
        drain();
      }
      closeables.close();
    }
  }

  private void drain() {
    try {
      serving.drainPorts();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handOver() {
    List<FollowerProgress> others =
        consensus.progress().stream()
            .filter(progress -> isVoter(progress.id()) && reconfiguration.isHeard(progress.id()))
            .toList();
    Optional<FollowerProgress> next =
        others.stream().max(Comparator.comparingLong(FollowerProgress::matchIndex));
    long voters = members().stream().filter(member -> !member.getIsLearner()).count();
    if (!proposals.leads() || next.isEmpty() || others.size() <= voters / 2) {
      return;
    }
    try {
      consensus
          .transferLeadership(next.get().id())
          .get(2 * config.electionTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      log.atInfo()
          .addKeyValue("why", e.toString())
          .log("could not transfer leadership before shutting down");
    }
  }

  private boolean isVoter(long id) {
    return members().stream().anyMatch(member -> member.getID() == id && !member.getIsLearner());
  }
}
