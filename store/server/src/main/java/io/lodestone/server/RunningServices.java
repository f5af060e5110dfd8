package io.lodestone.server;

import io.lodestone.auth.TokenProvider;
import io.lodestone.auth.token.TokenSpec;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.ports.CloseStack;
import io.lodestone.ports.Listeners;
import io.lodestone.ports.call.UnreadResponses;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.raft.RaftConfig;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.server.call.LeaderInterceptor;
import io.lodestone.server.call.LearnerInterceptor;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.call.TokenInterceptor;
import io.lodestone.server.cluster.Membership;
import io.lodestone.server.compaction.AutoCompaction;
import io.lodestone.server.config.CompactionConfig;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.lease.LeaseCheckpoints;
import io.lodestone.server.lease.LeaseTimes;
import io.lodestone.server.maintenance.EngineSnapshotWriter;
import io.lodestone.server.maintenance.ReportedVersion;
import io.lodestone.server.maintenance.Snapshots;
import io.lodestone.server.metrics.MemberMetrics;
import io.lodestone.server.metrics.ServerMetrics;
import io.lodestone.server.proposal.Proposals;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the services, timers and ports of one engine. Must be created before the engine applies
 * anything, because some services have to learn of every change. Must be closed before the engine.
 * The owner closes the engine. Confined to its owner's thread.
 */
final class RunningServices implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RunningServices.class);
  private static final Duration LEASE_TICK = Duration.ofMillis(500);

  private final CloseStack closeables = new CloseStack();
  private final ServerThreadPools pools =
      new ServerThreadPools(Runtime.getRuntime().availableProcessors());
  private final StoreConfig config;
  private final Engine engine;
  private final Identity identity;
  private final Proposals proposals;
  private final ServerMetrics metrics;
  private final MemberMetrics memberMetrics;
  private final Services services;
  private final Listeners ports;
  private final ServerRole role;

  /** Which member of which cluster serves. Immutable. */
  record Identity(long clusterId, long memberId) {}

  RunningServices(
      StoreConfig config,
      Engine engine,
      Identity identity,
      Membership membership,
      LeaseTimes leaseTimes,
      Proposals proposals,
      MemberMetrics memberMetrics)
      throws IOException {
    this(
        config,
        engine,
        identity,
        membership,
        leaseTimes,
        proposals,
        memberMetrics,
        ServerRole.MEMBER);
  }

  RunningServices(
      StoreConfig config,
      Engine engine,
      Identity identity,
      Membership membership,
      LeaseTimes leaseTimes,
      Proposals proposals,
      MemberMetrics memberMetrics,
      ServerRole role)
      throws IOException {
    this.role = role;
    this.config = config;
    this.engine = engine;
    this.identity = identity;
    this.proposals = proposals;
    this.metrics = new ServerMetrics(config.extensiveMetrics(), memberMetrics);
    this.memberMetrics = memberMetrics;
    closeables.add(pools);
    try {
      TokenProvider tokens =
          role.tokens(
              closeables.add(
                  TokenSpec.parse(config.authTokenSpec())
                      .open(config.authTokenTtl(), new SecureRandom(), Clock.systemUTC())));
      engine.auth().useTokens(tokens);
      services = services(membership, leaseTimes, tokens);
      services.listeners.forEach(engine::listen);
      closeables.add(services.watches);
      services.watches.start();
      LeaderInterceptor leader = new LeaderInterceptor(this::requiredLeader);
      every(config.electionTimeout(), leader::tick);
      ports =
          new Listeners(
              config.listeners(),
              role.served(services),
              List.of(
                  new TokenInterceptor(
                      tokens::neededIndex,
                      engine::appliedIndex,
                      proposals::readBarrier,
                      loginTimeout(config),
                      pools.timer),
                  leader,
                  new LearnerInterceptor(this::isLearner)),
              StorePages.of(
                  new Health(engine, proposals, this::isLearner, role::fault, metrics), metrics),
              metrics.grpc());
      startTicks();
    } catch (IOException | RuntimeException e) {
      closeables.close();
      throw e;
    }
  }

  /** A replica serves without a leader, so it stands in for one itself. */
  private long requiredLeader() {
    return role.isMember() ? proposals.leader() : identity.memberId();
  }

  /** Returns whether this is a member without a vote, which serves far less than a replica. */
  private boolean isLearner() {
    return role.isMember() && proposals.learns();
  }

  /**
   * How long a call waits for the login that issued its token. etcd waits as long as the client
   * does, but that login may never come.
   */
  private static Duration loginTimeout(StoreConfig config) {
    return RaftConfig.requestTimeout(config.electionTimeout());
  }

  private Services services(Membership membership, LeaseTimes leaseTimes, TokenProvider tokens)
      throws IOException {
    ResponseHeaders headers =
        new ResponseHeaders(
            identity.clusterId(), identity.memberId(), proposals::term, this::revision);
    StreamOrigin origin =
        new StreamOrigin(identity.clusterId(), identity.memberId(), ReportedVersion.SERVER);
    Snapshots snapshots =
        new Snapshots(
            new DataDirectory(config.dataDir()).snapshots(),
            new EngineSnapshotWriter(engine, membership::members, origin, Clock.systemUTC()));
    metrics.describe(
        proposals, Long.toHexString(identity.memberId()), ReportedVersion.SERVER, clusterVersion());
    return new Services(
        config,
        engine,
        proposals,
        membership,
        leaseTimes,
        tokens,
        snapshots,
        headers,
        metrics,
        pools);
  }

  private void startTicks() {
    every(UnreadResponses.TICK, services.answers::tick);
    every(UnreadResponses.TICK, services.unreadEvents::tick);
    every(LEASE_TICK, services.leaseExpiry::tick);
    if (config.leaseCheckpointPersist()) {
      every(LeaseCheckpoints.TICK, services.leaseCheckpoints::tick);
    }
    config.compaction().keep().ifPresent(this::compact);
  }

  private void compact(CompactionConfig.Keep keep) {
    AutoCompaction compaction = new AutoCompaction(keep, services.submissions, this::revision);
    every(
        compaction.interval(),
        () -> {
          if (proposals.leads()) {
            compaction.tick();
          }
        });
  }

  private long revision() {
    try (EngineView view = engine.view()) {
      return view.revision();
    }
  }

  /** The major and minor version of the cluster. */
  private static String clusterVersion() {
    return ReportedVersion.CLUSTER.substring(0, ReportedVersion.CLUSTER.lastIndexOf('.'));
  }

  private void every(Duration interval, Runnable tick) {
    PeriodicTasks.atFixedRate(pools.timer, interval, tick);
  }

  /** Completes if an error has ended all watches. Thread-safe. */
  CompletableFuture<Throwable> failure() {
    return services.watches.failure();
  }

  /** The threads for tasks that take long. */
  Executor background() {
    return pools.background;
  }

  /** Opens the ports. When this returns, clients can connect. */
  void openPorts() throws IOException {
    ports.start();
  }

  /** Ends all calls; must be called before the services that answer them are closed. */
  void closePorts() {
    ports.close();
  }

  /** Sends the clients to other members, and answers the calls that they have begun. */
  void drainPorts() throws InterruptedException {
    ports.drain();
  }

  ServerMetrics metrics() {
    return metrics;
  }

  /** Names another cluster in all further responses. Thread-safe. */
  void useClusterId(long clusterId) {
    services.headers.useClusterId(clusterId);
  }

  /** The metrics that exist longer than this object. */
  MemberMetrics memberMetrics() {
    return memberMetrics;
  }

  /** Logs the start in the exact words that process supervisors wait for. */
  void logStart() {
    log.atInfo()
        .addKeyValue("local-member-id", Long.toHexString(identity.memberId()))
        .addKeyValue("cluster-id", Long.toHexString(services.headers.clusterId()))
        .addKeyValue("name", config.name())
        .addKeyValue("client-urls", config.advertiseClientUrls())
        .addKeyValue("term", proposals.term())
        .log("published local member to cluster through raft");
    log.atInfo()
        .addKeyValue("cluster-version", clusterVersion())
        .log("enabled capabilities for version");
    log.atInfo().log("ready to serve client requests");
  }

  /** See {@link RunningMember#work}. Thread-safe. */
  long work() {
    return metrics.grpc().startedCalls() + engine.appliedIndex();
  }

  List<ListenUrl> clientUrls() {
    return ports.clientUrls();
  }

  /** Closes everything except the engine. */
  @Override
  public void close() {
    closeables.close();
  }
}
