package io.lodestone.bench;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * What the parts of {@link BreadthBench} share: a churned and compacted cluster, a snapshot file of
 * it, and its backup. That has one base, and a log with about 120 changes in an entry. The log ends
 * with the deletion of a namespace, and the cluster is compacted there, as Kubernetes would do.
 */
@NullMarked
final class BreadthScene {
  static final String REPOSITORY = "main";

  /** The namespace that is deleted at the end of the log. */
  static final String DELETED_PREFIX = ChurnedCluster.prefix(4);

  static final String KEY = ChurnedCluster.key(1);

  private static final double CHANGES_PER_SECOND = 4_000;

  final BucketSetup setup;
  final Meter meter;
  final ChurnedCluster data;
  final Duration delay;
  final String endpoints;
  final Path snapshot;
  final Path keyset;

  /** The revision of the base, and the last one before the deletion. */
  long base;

  long end;

  /** How long it took to write the log. */
  Duration logTime = Duration.ZERO;

  private int names;

  private BreadthScene(BucketSetup setup, Meter meter, int keys, Duration delay) {
    this.setup = setup;
    this.meter = meter;
    this.data = new ChurnedCluster(setup.etcd.channel(0), keys);
    this.delay = delay;
    this.endpoints = String.join(",", setup.etcd.endpoints());
    this.snapshot = setup.folder.resolve("snapshot.db");
    this.keyset = setup.folder.resolve("default.keyset.json");
  }

  static BreadthScene create(BucketSetup setup, Meter meter, int keys, Duration delay)
      throws Exception {
    Stopwatch elapsed = Stopwatch.createStarted();
    BreadthScene scene = new BreadthScene(setup, meter, keys, delay);
    setup.line.setRoundTrip(delay);
    try (EtcdConnection cluster = connect(scene.endpoints)) {
      scene.data.fillAndChurn();
      scene.base = cluster.revision();
      cluster.compact(scene.base);
      cluster.downloadSnapshot(cluster.endpoints().get(0), scene.snapshot);
      meter.once(
          "init",
          meter.configured(
              "init", setup.distant(REPOSITORY), "--yes", "--endpoints", scene.endpoints));
      setup.completeSettings();
      scene.writeLog(cluster, keys * 2 / 3);
    }
    System.out.printf(
        "# %d leases, a database of %d MiB, a log of %d entries; that took %d s%n",
        scene.data.leaseCount(),
        Files.size(scene.snapshot) >> 20,
        scene.position().seq(),
        elapsed.elapsed().toSeconds());
    return scene;
  }

  private void writeLog(EtcdConnection cluster, int changes) throws Exception {
    try (Meter.Running agent = meter.start(meter.configured("backup run --flush-interval 30ms"))) {
      data.change(1, CHANGES_PER_SECOND);
      agent.until("backup run: its start", () -> isStored(base + 1));
      // After an idle second, the log shows that the agent has caught up since the base.
      TimeUnit.SECONDS.sleep(2);
      Stopwatch writing = Stopwatch.createStarted();
      agent.during(
          "backup run: the log",
          "backup run",
          () -> {
            data.change(changes, CHANGES_PER_SECOND);
            end = cluster.revision();
            data.deleteNamespace(4);
            agent.await(() -> isStored(end + 1));
          });
      logTime = writing.elapsed();
    }
    cluster.compact(end + 1);
  }

  private boolean isStored(long revision) throws IOException {
    try (Repository repository = setup.open(REPOSITORY)) {
      return new RepositorySource(repository, repository.lineages().get(0)).plan().revision()
          >= revision;
    }
  }

  private ResumePosition position() throws IOException {
    try (Repository repository = setup.open(REPOSITORY)) {
      return ResumePosition.last(repository.log(repository.lineages().get(0))).orElseThrow();
    }
  }

  static EtcdConnection connect(String endpoints) {
    Duration patience = Duration.ofMinutes(2);
    return EtcdConnection.open(
        ClientOptions.of(Splitter.on(',').splitToList(endpoints).toArray(String[]::new))
            .withTimeouts(patience, patience));
  }

  long revision() {
    try (EtcdConnection cluster = connect(endpoints)) {
      return cluster.revision();
    }
  }

  /** Whether a server answers reads, and has this revision. */
  static boolean serves(String endpoint, long revision) {
    try (EtcdConnection server = EtcdConnection.open(ClientOptions.of(endpoint))) {
      return server.appliedRevision(server.endpoints().get(0)) >= revision;
    } catch (LodestoneException e) {
      return false; // It is still starting. The caller notices if it has ended.
    }
  }

  /** Returns a name that was not used before. */
  String name(String stem) {
    return stem + "-" + ++names;
  }

  /** Returns a path that does not exist, and that is deleted after the part. */
  Path scratch(String stem) throws IOException {
    return Files.createDirectories(setup.folder.resolve("scratch")).resolve(name(stem));
  }

  void deleteScratch() throws IOException {
    Bench.delete(setup.folder.resolve("scratch"));
  }

  /** Plans another cluster, of one member. */
  EtcdCluster.Plan otherCluster() throws IOException {
    return EtcdCluster.of(setup.etcd.release(), scratch("etcd"))
        .token(name("other"))
        .flags("--quota-backend-bytes=8589934592", "--experimental-enable-lease-checkpoint");
  }

  static String initialCluster(EtcdCluster.Plan plan) {
    return Joiner.on(',').withKeyValueSeparator('=').join(plan.peerUrls());
  }

  static String memberName(EtcdCluster.Plan plan) {
    return List.copyOf(plan.peerUrls().keySet()).get(0);
  }

  static String localUrl() {
    return "http://127.0.0.1:" + FreePorts.take();
  }
}
