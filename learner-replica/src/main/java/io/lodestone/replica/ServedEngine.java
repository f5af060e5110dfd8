package io.lodestone.replica;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.StoreException;
import io.lodestone.api.replicapb.PromoteRequest;
import io.lodestone.mvcc.Engine;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.server.ReplicaServer;
import io.lodestone.server.ReplicaServer.Identity;
import io.lodestone.server.StartupPorts;
import io.lodestone.server.StoreServer;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the replica's engine and the server in front of it. A new snapshot is imported into a new
 * engine, while the old engine and its server keep serving. When the import is complete, the new
 * engine and a new server replace them. Thread-safe.
 *
 * <p>The replacement terminates open calls, as a restart of a member does. Clients then resume
 * their watches. If a watch resumes below the compact revision of the new engine, it is cancelled,
 * and the response names the compact revision.
 */
final class ServedEngine implements SourceFollower.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServedEngine.class);

  /**
   * How an engine is served.
   *
   * @param identity is asked for each new engine
   * @param forwards whether calls that change something go to the source
   * @param verifier starts the regular checks of an engine, and returns what ends them
   */
  record Setup(
      StoreConfig config,
      Supplier<Identity> identity,
      boolean forwards,
      CopyGuard guard,
      BiFunction<Engine, VerificationMetrics, Runnable> verifier) {}

  /** The engine that is served, its server, and what ends its checks. */
  private record Served(Engine engine, ReplicaServer server, Runnable endChecks) {
    void close() {
      try {
        endChecks.run();
        server.close();
      } finally {
        engine.close();
      }
    }
  }

  private final Setup setup;
  private final Upstream source;
  private final StartupPorts startup;
  private final ReplicaListener listener;
  private final ReplicaAdmin admin;
  private final VerificationMetrics record = new VerificationMetrics(Clock.systemUTC());

  /** Held from the moment that the follower may end for a promotion until the store runs. */
  private final ReentrantLock promoting = new ReentrantLock();

  private volatile Optional<Served> now = Optional.empty();
  private volatile Optional<CompletableFuture<Void>> storeEnded = Optional.empty();
  private volatile long revisionOfClosed;
  private volatile String faultOfPromotion = "";

  /**
   * @param startup answers health checks until there is an engine to serve
   */
  ServedEngine(Setup setup, Upstream source, StartupPorts startup, ReplicaListener listener) {
    this.setup = setup;
    this.source = source;
    this.startup = startup;
    this.listener = listener;
    this.admin = new ReplicaAdmin(source, this);
  }

  /** Lets clients pause or promote {@code follower}, as far as it can do that. */
  void control(SourceFollower follower) {
    admin.control(follower);
  }

  /** Opens an engine with the settings that it needs as a store. */
  Engine open(Path directory) throws IOException {
    return Engine.open(
        directory, ReplicaServer.engineOptions(setup.config(), setup.identity().get()));
  }

  @Override
  public synchronized void replaced(Engine engine) throws IOException {
    Identity identity = setup.identity().get();
    ReplicaServer server = server(engine, identity);
    closeServed();
    now = Optional.of(new Served(engine, server, setup.verifier().apply(engine, record)));
    source.attach(engine, server);
    source.reached(engine.revision());
    startup.close();
    server.start();
    LOG.atInfo()
        .addKeyValue("revision", engine.revision())
        .addKeyValue("cluster-id", Long.toHexString(identity.clusterId()))
        .addKeyValue("client-urls", server.clientUrls())
        .log("ready to serve client requests");
    listener.serving(server.clientUrls().stream().map(String::valueOf).toList(), engine.revision());
  }

  private ReplicaServer server(Engine engine, Identity identity) throws IOException {
    try {
      setup.guard().require(engine);
      ReplicaServer server =
          new ReplicaServer(setup.config(), engine, identity, source, setup.forwards(), admin);
      record.describe(server);
      return server;
    } catch (IOException | RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /** Notes that the promotion under way could not read the backup to its end. */
  void lacksRestOfBackup(String reason) {
    faultOfPromotion = "the rest of the backup could not be read: " + reason;
  }

  /** Returns what a promotion has left undone; empty if nothing. */
  String faultOfPromotion() {
    return faultOfPromotion;
  }

  /** Names another cluster in all further responses. */
  void useClusterId(long clusterId) {
    now.ifPresent(served -> served.server().useClusterId(clusterId));
  }

  long revision() {
    return now.map(served -> served.engine().revision()).orElse(revisionOfClosed);
  }

  @Override
  public void reached(long revision) {
    now.ifPresent(served -> setup.guard().require(served.engine()));
    source.reached(revision);
    listener.reached(revision);
  }

  @Override
  public void current(Instant moment) {
    source.current(moment);
  }

  /**
   * The result of a promotion.
   *
   * @param revision the last one that the copy has of its source
   * @param holderChanges why leases have ended; empty if the later revisions could not be read
   */
  record Promoted(long revision, Optional<HolderChanges> holderChanges) {}

  /** Takes the engine from its follower, and serves it as a store. */
  Promoted promote(Promotable follower, PromoteRequest request)
      throws IOException, InterruptedException {
    requireWithinQuota(request.getForce());
    promoting.lockInterruptibly();
    try {
      Promotable.Handover handover = follower.handOver(request.getForce());
      Optional<LeaseEndings> found =
          request.getDropLeasedKeys() ? Optional.empty() : follower.endLeases(request.getForce());
      if (found.isEmpty()) {
        return new Promoted(
            becomeStore(follower, handover, request, found), Optional.of(HolderChanges.NONE));
      }
      try (LeaseEndings endings = found.get()) {
        return new Promoted(
            becomeStore(follower, handover, request, found.filter(any -> !any.isEmpty())),
            endings.changes());
      }
    } finally {
      promoting.unlock();
    }
  }

  private void requireWithinQuota(boolean force) {
    long quota = setup.config().limits().quotaBytes();
    long size = now.map(served -> served.engine().sizeBytes()).orElse(0L);
    if (!force && quota > 0 && size >= quota) {
      throw new LodestoneException(
          "the copy has "
              + Quantities.bytes(size)
              + " and its quota is "
              + Quantities.bytes(quota)
              + ", so the store would refuse writes",
          "start the replica again with a larger --quota-backend-bytes");
    }
  }

  private synchronized long becomeStore(
      Promotable follower,
      Promotable.Handover handover,
      PromoteRequest request,
      Optional<LeaseEndings> endings)
      throws IOException {
    Served served = now.orElseThrow(() -> new StoreException(ErrorCode.STOPPED));
    long last = served.engine().revision();
    long bump = request.getBumpRevisions();
    boolean drops = request.getDropLeasedKeys();
    // A change of the leased keys takes a revision.
    long used = Math.max(drops || endings.isPresent() ? last + 1 : last, handover.sourceRevision());
    long first = bump == 0 ? last : used + bump;
    try {
      StoreServer store;
      if (drops) {
        store = served.server().promoteWithoutLeases(handover.engineDirectory(), first);
      } else if (endings.isPresent()) {
        store = served.server().promote(handover.engineDirectory(), first, endings.get());
      } else {
        store = served.server().promote(handover.engineDirectory(), first);
      }
      storeEnded = Optional.of(store.ended());
    } catch (IOException | RuntimeException e) {
      storeEnded = Optional.of(CompletableFuture.failedFuture(e));
      throw e;
    }
    LOG.atInfo()
        .addKeyValue("last-of-source", last)
        .addKeyValue("revision", first)
        .log("promoted; this server takes writes");
    follower.promoted(last, first, served.server().promotedClusterId().orElseThrow());
    listener.promoted();
    return last;
  }

  /**
   * Waits for a promotion that is under way, and ends the checks against the former source. Returns
   * the future end of the store; empty if there was no promotion.
   */
  Optional<CompletableFuture<Void>> store() throws InterruptedException {
    promoting.lockInterruptibly();
    try {
      storeEnded.ifPresent(store -> now.ifPresent(served -> served.endChecks().run()));
      return storeEnded;
    } finally {
      promoting.unlock();
    }
  }

  private void closeServed() {
    revisionOfClosed = revision();
    now.ifPresent(Served::close);
    now = Optional.empty();
  }

  @Override
  public synchronized void close() {
    closeServed();
    admin.close();
  }
}
