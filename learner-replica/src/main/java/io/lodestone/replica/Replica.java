package io.lodestone.replica;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.UserGrants;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.peer.LearnerNetwork;
import io.lodestone.peer.PeerClient;
import io.lodestone.peer.PeerIdentity;
import io.lodestone.peer.PeerInbox;
import io.lodestone.peer.PeerSocket;
import io.lodestone.repository.storage.Repository;
import io.lodestone.server.PromotedDirectory;
import io.lodestone.server.ReplicaServer.Identity;
import io.lodestone.server.StartupPorts;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one cluster into a data directory, keeps the copy up to date, and serves it:
 *
 * <pre>{@code
 * Replica replica =
 *     Replica.builder("10.0.0.1:2379,10.0.0.2:2379")
 *         .dataDir(Path.of("/var/lib/replica"))
 *         .listenClientUrls("http://127.0.0.1:2389")
 *         .build();
 * try (RunningJob job = replica.start()) {
 *   serveRequests();
 * }
 * }</pre>
 *
 * <p>Confined to the thread that calls {@link #run}, except for {@link #stop}.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
  private static final int AUTH_FACTOR = 10;
  private static final Duration LEASE_REFRESH = Duration.ofMinutes(1);
  private static final int NO_QUOTA = -1;

  /**
   * The most revisions that a watch may be behind. For every thousand events that it sends, a
   * member of etcd reads all that remain.
   */
  private static final long LONGEST_TAIL = 200_000;

  private final ReplicaOptions options;
  private final ReplicaListener listener;
  private final Optional<Repository> backups;
  private final ReplicaRun run;

  Replica(ReplicaOptions options, Optional<Repository> backups, ReplicaListener listener) {
    this.backups = backups;
    this.run = new ReplicaRun(options.serving(), listener);
    this.options = options;
    this.listener = listener;
  }

  /**
   * Begins to describe a replica of a cluster that needs no login and no TLS settings.
   *
   * @param endpoints client addresses of the members, separated by commas
   */
  public static ReplicaBuilder builder(String endpoints) {
    return builder(ClientOptions.of(endpoints.split(",", -1)));
  }

  /**
   * Begins to describe a replica. If the source has authentication on, the user needs the root
   * role.
   */
  public static ReplicaBuilder builder(ClientOptions source) {
    return new ReplicaBuilder(source);
  }

  /**
   * Copies the source, or continues an existing copy, and serves it until {@link #stop}. Lost
   * connections are retried. Fails if the copy cannot be stored, for example because the data
   * directory was deleted or replaced. A data directory that was promoted runs as a store.
   *
   * @throws UnavailableException if there is no copy yet and the source cannot be reached
   * @throws SourceMismatchException if the source is another cluster, or a watched source has an
   *     earlier state
   * @throws io.lodestone.api.HarmNotAcceptedException if it would serve clients whom the source
   *     turns away
   * @throws ReplicaRemovedException if the cluster has removed the replica as a member
   * @throws InterruptedException if the thread is interrupted; another run continues the copy
   */
  public void run() throws IOException, InterruptedException {
    run.run(this::copyAndServe);
  }

  /** Returns whether a data directory holds a store, as it does after a promotion. */
  public static boolean isPromoted(Path dataDir) {
    return new PromotedDirectory(dataDir).isStore();
  }

  /** Calls {@link #run} on a new thread. Closing the job stops the replica, and waits for that. */
  public RunningJob start() {
    return RunningJob.start("replica", this::run, this::stop);
  }

  private void copyAndServe(ReplicaDirectory directory, StartupPorts startup)
      throws IOException, InterruptedException {
    try (EtcdConnection connection = EtcdConnection.open(options.source());
        ClusterUpstream source = new ClusterUpstream(connection, Clock.systemUTC())) {
      CopyGuard guard = CopyGuard.ofReplica(connection, options.serving(), options.consent());
      directory.require(options.mode());
      Identity identity = identity(directory, connection);
      source.start();
      switch (options.mode()) {
        case WATCH -> watch(directory, identity, connection, source, guard, startup);
        case RAFT -> learn(directory, connection, source, guard, startup);
      }
    }
  }

  /**
   * Returns the replica's identity. If the source cannot be reached, an existing copy is served
   * nevertheless.
   */
  private Identity identity(ReplicaDirectory directory, EtcdConnection source) throws IOException {
    try {
      return directory.identity(source.clusterId().value());
    } catch (LodestoneException e) {
      Optional<Identity> known = directory.identity();
      boolean served = options.mode() == ReplicaMode.WATCH && directory.newest().isPresent();
      if (known.isEmpty() || !served || !UnavailableException.isAbsence(e)) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the source cannot be reached; serving what was copied before");
      source.expectCluster(new ClusterId(known.get().clusterId()));
      return known.get();
    }
  }

  private void watch(
      ReplicaDirectory directory,
      Identity identity,
      EtcdConnection connection,
      ClusterUpstream source,
      CopyGuard guard,
      StartupPorts startup)
      throws IOException, InterruptedException {
    try (ServedEngine serving =
            new ServedEngine(setup(identity, connection, guard), source, startup, listener);
        EarlySnapshotImport ahead = new EarlySnapshotImport()) {
      WatchFollower following =
          new WatchFollower(
              cluster(connection, directory, ahead),
              ahead,
              copy -> UserGrants.haveChanged(connection, copy.sideState()),
              directory,
              serving,
              new RestOfBackup(backups, identity.clusterId(), serving));
      serving.control(following);
      following.resume();
      if (options.seed().isPresent()) {
        following.seed(() -> options.seed().get().of(identity.clusterId()));
      }
      run.follow(
          following,
          serving,
          () -> {
            source.close();
            connection.close();
          });
    }
  }

  private ServedEngine.Setup setup(Identity identity, EtcdConnection connection, CopyGuard guard) {
    return new ServedEngine.Setup(
        options.serving(),
        () -> identity,
        options.forwards(),
        guard,
        (engine, record) -> {
          PeriodicVerification verification = new PeriodicVerification(engine, connection, record);
          options.verifyInterval().ifPresent(verification::start);
          return verification::close;
        });
  }

  private EtcdClusterSource cluster(
      EtcdConnection connection, ReplicaDirectory directory, EarlySnapshotImport ahead)
      throws IOException {
    FollowOptions follow =
        FollowOptions.in(directory.emptySpool())
            .withIntervals(
                options.pollInterval(),
                options.pollInterval().multipliedBy(AUTH_FACTOR),
                LEASE_REFRESH)
            .withMaxRevisionsBehind(LONGEST_TAIL)
            .withProgress(ahead);
    return new EtcdClusterSource(connection, ahead, follow, Clock.systemUTC());
  }

  private void learn(
      ReplicaDirectory directory,
      EtcdConnection connection,
      ClusterUpstream source,
      CopyGuard guard,
      StartupPorts startup)
      throws IOException, InterruptedException {
    StoreConfig config = options.serving();
    PeerAddress address = PeerAddress.of(config);
    try (PeerSocket socket = PeerSocket.bind(address.socket(), address.ofPort());
        PeerClient client = new PeerClient(address.tls())) {
      LearnerMembership membership =
          new LearnerMembership(connection, directory, client, config.advertisePeerUrls());
      PeerIdentity self = membership.join();
      Identity identity = new Identity(self.clusterId().value(), self.memberId());
      PeerInbox inbox = new PeerInbox();
      try (ServedEngine serving =
              new ServedEngine(setup(identity, connection, guard), source, startup, listener);
          PeerQueryResponder copy = new PeerQueryResponder(serving);
          LearnerNetwork network =
              new LearnerNetwork(self, client, socket, directory.emptySpool(), inbox, copy);
          PromotionGuard promotion = new PromotionGuard(source, membership, self.memberId())) {
        SourceFollower following =
            new RaftLogFollower(
                self.memberId(),
                network,
                inbox,
                membership,
                directory,
                engineOptions(config, self.memberId()),
                copy,
                promotion,
                new MemberAttributePublisher(
                    self.memberId(), config.name(), config.advertiseClientUrls()),
                Clock.systemUTC());
        following.resume();
        run.follow(following, serving, () -> {});
      }
    }
  }

  /** Every member decides by its own flags what the shortest lease is. */
  private static EngineOptions engineOptions(StoreConfig config, long memberId) {
    return new EngineOptions(
        config.electionTimeout().multipliedBy(3).dividedBy(2),
        memberId,
        NO_QUOTA,
        config.bcryptCost(),
        EngineOptions.DEFAULT.cacheBytes());
  }

  /** Makes {@link #run} end soon, from any thread. */
  public void stop() {
    run.stop();
  }
}
