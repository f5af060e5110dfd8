package io.lodestone.replica;

import io.lodestone.client.EtcdConnection;
import io.lodestone.mvcc.Engine;
import io.lodestone.server.ReplicaServer;
import io.lodestone.server.ReplicaServer.Identity;
import io.lodestone.server.StartupPorts;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the replica's engine and the server in front of it. A new snapshot is imported into a new
 * engine, while the old engine and its server keep serving. When the import is complete, the new
 * engine and a new server replace them. Confined to one thread.
 *
 * <p>The replacement terminates open calls, as a restart of a member does. Clients then resume
 * their watches. If a watch resumes below the compact revision of the new engine, it is cancelled,
 * and the response names the compact revision.
 */
final class ServedEngine implements SourceFollower.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServedEngine.class);

  private final ReplicaOptions options;
  private final Identity identity;
  private final ClusterUpstream source;
  private final EtcdConnection connection;
  private final StartupPorts startup;
  private final ReplicaListener listener;
  private final VerificationMetrics record = new VerificationMetrics(Clock.systemUTC());
  private Optional<Served> now = Optional.empty();

  /** The engine that is served, its server, and its comparison with the source. */
  private record Served(Engine engine, ReplicaServer server, PeriodicVerification verification) {
    void close() {
      try {
        verification.close();
        server.close();
      } finally {
        engine.close();
      }
    }
  }

  /**
   * @param connection for comparisons with the source
   * @param startup answers health checks until there is an engine to serve
   */
  ServedEngine(
      ReplicaOptions options,
      Identity identity,
      ClusterUpstream source,
      EtcdConnection connection,
      StartupPorts startup,
      ReplicaListener listener) {
    this.options = options;
    this.identity = identity;
    this.source = source;
    this.connection = connection;
    this.startup = startup;
    this.listener = listener;
  }

  @Override
  public void replaced(Engine engine) throws IOException {
    Served next =
        new Served(engine, server(engine), new PeriodicVerification(engine, connection, record));
    close();
    now = Optional.of(next);
    source.appliedTo(engine);
    source.reached(engine.revision());
    startup.close();
    next.server().start();
    options.verifyInterval().ifPresent(next.verification()::start);
    LOG.atInfo()
        .addKeyValue("revision", engine.revision())
        .addKeyValue("cluster-id", Long.toHexString(identity.clusterId()))
        .addKeyValue("client-urls", next.server().clientUrls())
        .log("ready to serve client requests");
    listener.serving(
        next.server().clientUrls().stream().map(String::valueOf).toList(), engine.revision());
  }

  private ReplicaServer server(Engine engine) throws IOException {
    try {
      ReplicaServer server =
          new ReplicaServer(options.serving(), engine, identity, source, options.forwards());
      record.describe(server);
      server.gauge(
          "lodestone_replica_fault",
          "1 while the copy needs a person, as /health tells.",
          () -> source.fault().isPresent() ? 1 : 0);
      return server;
    } catch (IOException | RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  @Override
  public void reached(long revision) {
    source.reached(revision);
    listener.reached(revision);
  }

  @Override
  public void current(Instant moment) {
    source.current(moment);
  }

  @Override
  public void close() {
    now.ifPresent(Served::close);
    now = Optional.empty();
  }
}
