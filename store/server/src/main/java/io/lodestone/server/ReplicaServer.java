package io.lodestone.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.BindableService;
import io.lodestone.auth.TokenProvider;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.ports.Listeners;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.server.cluster.FixedMembership;
import io.lodestone.server.cluster.MembersFile.Stored;
import io.lodestone.server.cluster.SwitchableMembership;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.forward.ForwardedMethods;
import io.lodestone.server.forward.ReplicaAdminService;
import io.lodestone.server.forward.ReplicaLogins;
import io.lodestone.server.forward.ReplicaSource;
import io.lodestone.server.forward.SourceProposals;
import io.lodestone.server.forward.SourceTokens;
import io.lodestone.server.forward.StatusTrailers;
import io.lodestone.server.lease.LeaseTimes;
import io.lodestone.server.lease.SwitchableLeaseTimes;
import io.lodestone.server.metrics.MemberMetrics;
import io.lodestone.server.proposal.SwitchableProposals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves a copy of another cluster, the source. Answers reads and watches itself, and forwards or
 * refuses all other calls. Leases expire here only if they expire in the source, and history is
 * compacted here only if the source compacts it. {@link #promote} makes it a store, with the same
 * ports, connections and engine. Thread-safe.
 */
public final class ReplicaServer implements AutoCloseable {
  private final StoreConfig config;
  private final Identity identity;
  private final ReplicaSource source;
  private final StatusTrailers facts = new StatusTrailers();
  private final SwitchableMembership membership;
  private final ServedReplica parts;
  private volatile Optional<StoreServer> store = Optional.empty();

  @GuardedBy("this")
  private OptionalLong promotedClusterId = OptionalLong.empty();

  private volatile boolean promoted;

  /** Which copy of which cluster this is. Immutable. */
  public record Identity(long clusterId, long replicaId) {}

  /** Fails with a hint if a server with these settings could not listen. */
  public static void requireUsable(StoreConfig config) {
    Listeners.requireUsable(config.listeners());
  }

  /** The options for an engine that may be promoted. */
  public static EngineOptions engineOptions(StoreConfig config, Identity identity) {
    return StoreServer.engineOptions(config, identity.replicaId());
  }

  /**
   * Creates a server that does not listen yet. Must be called before the engine follows the source.
   *
   * @param config where to listen and how; its data directory takes snapshots in progress
   * @param engine the caller closes it, after this server
   * @param forwards whether calls that change something are forwarded to the source, or refused
   */
  public ReplicaServer(
      StoreConfig config,
      Engine engine,
      Identity identity,
      ReplicaSource source,
      boolean forwards,
      ReplicaAdminService.Commands commands)
      throws IOException {
    this.config = config;
    this.identity = identity;
    this.source = source;
    membership =
        new SwitchableMembership(
            new FixedMembership(engine.members().all(), Clock.systemUTC(), members -> {}));
    SwitchableProposals proposals =
        new SwitchableProposals(new SourceProposals(source, engine, identity.replicaId()));
    SwitchableLeaseTimes leaseTimes = new SwitchableLeaseTimes(LeaseTimes.of(engine.leases()));
    RunningServices serving =
        new RunningServices(
            config,
            engine,
            new RunningServices.Identity(identity.clusterId(), identity.replicaId()),
            membership,
            leaseTimes,
            proposals,
            new MemberMetrics(),
            new ReplicaRole(engine, forwards, commands));
    parts = new ServedReplica(engine, serving, proposals, leaseTimes, membership);
    gauge(
        "lodestone_replica_staleness_seconds",
        "For how long the copy has not been known to be up to date.",
        () -> promoted ? 0 : source.staleness().toMillis() / 1000.0);
    gauge(
        "lodestone_replica_fault",
        "1 while the copy needs a person; /health has the reason.",
        () -> fault().isPresent() ? 1 : 0);
  }

  private Optional<String> fault() {
    return promoted ? Optional.empty() : source.fault().or(this::lostThread);
  }

  private Optional<String> lostThread() {
    return Optional.ofNullable(parts.serving().failure().getNow(null))
        .map(cause -> "a thread has ended with " + cause + "; restart the replica");
  }

  /** Adds a metric of the replica's own. */
  public void gauge(String name, String help, DoubleSupplier value) {
    parts.serving().metrics().gauge(name, help, value);
  }

  /** Adds a metric of the replica's own that only rises. */
  public void counter(String name, String help, DoubleSupplier value) {
    parts.serving().metrics().counter(name, help, value);
  }

  /** Adds a value to each response of Status, in the trailer {@code name}, if it is known. */
  public void statusFact(String name, Supplier<Optional<String>> value) {
    facts.add(name, value);
  }

  /** Opens the ports. When this returns, clients can connect. */
  public void start() throws IOException {
    parts.serving().openPorts();
  }

  /** The URLs for clients, with the actual ports; only after {@link #start}. */
  public List<ListenUrl> clientUrls() {
    return parts.serving().clientUrls();
  }

  /** Names another cluster in all further responses, for a copy that follows a migration. */
  public void useClusterId(long clusterId) {
    parts.serving().useClusterId(clusterId);
  }

  /**
   * Makes this server the only member of a new cluster. Nothing may be applied to the engine from
   * now on. If this fails, the process has to end; the data directory then holds either the replica
   * or the store.
   *
   * @param engineDirectory where the engine lies, within the data directory
   * @param revision where the store continues; see {@link Engine#promote}
   * @return the store, which takes writes; closing this server closes it
   */
  public StoreServer promote(Path engineDirectory, long revision) throws IOException {
    return promote(engineDirectory, new PromotionRecord(revision, false), Optional.empty());
  }

  /**
   * The same for a copy of an earlier point. The endings are not stored, so a start after a crash
   * between the commit and the engine's write drops all leases instead.
   */
  public StoreServer promote(Path engineDirectory, long revision, LeaseEndings endings)
      throws IOException {
    return promote(engineDirectory, new PromotionRecord(revision, true), Optional.of(endings));
  }

  /** The same without leases and their keys; see {@link Engine#promoteWithoutLeases}. */
  public StoreServer promoteWithoutLeases(Path engineDirectory, long revision) throws IOException {
    return promote(engineDirectory, new PromotionRecord(revision, true), Optional.empty());
  }

  private synchronized StoreServer promote(
      Path engineDirectory, PromotionRecord promotion, Optional<LeaseEndings> endings)
      throws IOException {
    Stored self = InitialMembership.ofPromotedReplica(config, identity.replicaId());
    parts.engine().sync();
    new PromotedDirectory(config.dataDir()).commit(engineDirectory, self, promotion);
    if (endings.isPresent()) {
      parts.engine().promote(promotion.revision(), endings.get());
    } else {
      promotion.applyTo(parts.engine());
    }
    useClusterId(self.clusterId());
    StoreServer started = StoreServer.takeOver(config, self, parts);
    store = Optional.of(started);
    promotedClusterId = OptionalLong.of(self.clusterId());
    promoted = true;
    return started;
  }

  /** Returns the id of the cluster that a promotion has founded; empty before that. */
  public synchronized OptionalLong promotedClusterId() {
    return promotedClusterId;
  }

  /** Ends all calls. */
  @Override
  public synchronized void close() {
    store.ifPresentOrElse(StoreServer::close, this::closeReplica);
  }

  private void closeReplica() {
    try {
      parts.serving().closePorts();
    } finally {
      parts.serving().close();
    }
  }

  private final class ReplicaRole implements ServerRole {
    private final Engine engine;
    private final boolean forwards;
    private final ReplicaAdminService.Commands commands;
    private Optional<SourceTokens> tokens = Optional.empty();

    ReplicaRole(Engine engine, boolean forwards, ReplicaAdminService.Commands commands) {
      this.engine = engine;
      this.forwards = forwards;
      this.commands = commands;
    }

    @Override
    public boolean isMember() {
      return promoted;
    }

    @Override
    public TokenProvider tokens(TokenProvider configured) {
      SourceTokens both =
          new SourceTokens(
              config.authTokenTtl(),
              configured,
              this::isMember,
              () -> promoted && membership.members().size() > 1);
      tokens = Optional.of(both);
      return both;
    }

    @Override
    public List<BindableService> served(Services services) {
      ForwardedMethods forwarding =
          new ForwardedMethods(
              source,
              forwards,
              () -> engine.auth().view().enabled(),
              new ReplicaLogins(services.logins, tokens.orElseThrow(), services.headers),
              this::isMember);
      return Stream.concat(
              services.all.stream().map(forwarding::over).map(facts::over),
              Stream.of(new ReplicaAdminService(commands, services.access)))
          .toList();
    }

    @Override
    public Optional<String> fault() {
      return ReplicaServer.this.fault();
    }
  }
}
