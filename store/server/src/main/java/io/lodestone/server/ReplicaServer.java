package io.lodestone.server;

import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.ports.CloseStack;
import io.lodestone.ports.Listeners;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.cluster.FixedMembership;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.forward.ForwardedMethods;
import io.lodestone.server.forward.SourceCluster;
import io.lodestone.server.forward.SourceProposals;
import io.lodestone.server.forward.SourceTokens;
import io.lodestone.server.forward.StatusTrailers;
import io.lodestone.server.lease.LeaseTimes;
import io.lodestone.server.maintenance.EngineSnapshotWriter;
import io.lodestone.server.maintenance.ReportedVersion;
import io.lodestone.server.maintenance.Snapshots;
import io.lodestone.server.metrics.ServerMetrics;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Serves a copy of another cluster, the source. Answers reads and watches itself, and forwards all
 * other calls to the source. Leases expire here only if they expire in the source, and history is
 * compacted here only if the source compacts it. Thread-safe.
 */
public final class ReplicaServer implements AutoCloseable {
  private final CloseStack closeables = new CloseStack();
  private final ServerMetrics metrics;
  private final ServerThreadPools pools =
      new ServerThreadPools(Runtime.getRuntime().availableProcessors());
  private final StoreConfig config;
  private final Engine engine;
  private final StatusTrailers facts = new StatusTrailers();
  private final Listeners listeners;

  /** Which copy of which cluster this is. Immutable. */
  public record Identity(long clusterId, long replicaId) {}

  /** Fails with a hint if a server with these settings could not listen. */
  public static void requireUsable(StoreConfig config) {
    Listeners.requireUsable(config.listeners());
  }

  /**
   * Creates a server that does not listen yet. Must be called before the engine follows the source.
   *
   * @param config where to listen and how; its data directory takes snapshots in progress
   * @param engine the caller closes it, after this server
   * @param forwards whether calls that change something are forwarded to the source, or refused
   */
  public ReplicaServer(
      StoreConfig config, Engine engine, Identity identity, SourceCluster source, boolean forwards)
      throws IOException {
    this.config = config;
    this.engine = engine;
    this.metrics = new ServerMetrics(config.extensiveMetrics());
    closeables.add(pools);
    try {
      listeners = closeables.add(listeners(identity, source, forwards));
    } catch (IOException | RuntimeException e) {
      closeables.close();
      throw e;
    }
  }

  private Listeners listeners(Identity identity, SourceCluster source, boolean forwards)
      throws IOException {
    SourceTokens tokens = closeables.add(new SourceTokens(config.authTokenTtl()));
    engine.auth().useTokens(tokens);
    SourceProposals proposals = new SourceProposals(source, engine);
    ForwardedMethods forwarding =
        new ForwardedMethods(source, forwards, () -> engine.auth().view().enabled(), tokens);
    describe(identity, source, proposals);
    Services services = services(identity, proposals, tokens);
    services.listeners.forEach(engine::listen);
    closeables.add(services.watches);
    services.watches.start();
    return new Listeners(
        config.listeners(),
        services.all.stream().map(forwarding::over).map(facts::over).toList(),
        List.of(),
        StorePages.of(new Health(engine, proposals, () -> false, source::fault, metrics), metrics),
        metrics.grpc());
  }

  private void describe(Identity identity, SourceCluster source, SourceProposals proposals) {
    metrics.describe(
        proposals,
        Long.toHexString(identity.replicaId()),
        ReportedVersion.SERVER,
        ReportedVersion.CLUSTER);
    metrics.gauge(
        "lodestone_replica_staleness_seconds",
        "Since when the copy is not known to be what the source is.",
        () -> source.staleness().toMillis() / 1000.0);
  }

  private Services services(Identity identity, SourceProposals proposals, SourceTokens tokens)
      throws IOException {
    ResponseHeaders headers =
        new ResponseHeaders(
            identity.clusterId(), identity.replicaId(), proposals::term, this::revision);
    StreamOrigin origin =
        new StreamOrigin(identity.clusterId(), identity.replicaId(), ReportedVersion.SERVER);
    FixedMembership sources =
        new FixedMembership(engine.members().all(), Clock.systemUTC(), members -> {});
    Snapshots snapshots =
        new Snapshots(
            config.dataDir().resolve("snapshots"),
            new EngineSnapshotWriter(engine, sources::members, origin, Clock.systemUTC()));
    return new Services(
        config,
        engine,
        proposals,
        sources,
        LeaseTimes.of(engine.leases()),
        tokens,
        snapshots,
        headers,
        metrics,
        pools);
  }

  private long revision() {
    try (EngineView view = engine.view()) {
      return view.revision();
    }
  }

  /** Adds a metric of the replica's own. */
  public void gauge(String name, String help, DoubleSupplier value) {
    metrics.gauge(name, help, value);
  }

  /** Adds a metric of the replica's own that only rises. */
  public void counter(String name, String help, DoubleSupplier value) {
    metrics.counter(name, help, value);
  }

  /** Adds a value to each response of Status, in the trailer {@code name}, if it is known. */
  public void statusFact(String name, Supplier<Optional<String>> value) {
    facts.add(name, value);
  }

  /** Opens the ports. When this returns, clients can connect. */
  public void start() throws IOException {
    listeners.start();
  }

  /** The URLs for clients, with the actual ports; only after {@link #start}. */
  public List<ListenUrl> clientUrls() {
    return listeners.clientUrls();
  }

  /** Ends all calls. */
  @Override
  public synchronized void close() {
    closeables.close();
  }
}
