package io.lodestone.bench;

import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The parts of {@link BreadthBench} that need a second cluster. */
@NullMarked
final class MigrationTimings {
  private final BreadthScene scene;
  private final Meter meter;

  MigrationTimings(BreadthScene scene) {
    this.scene = scene;
    this.meter = scene.meter;
  }

  /** The commands that handle every lease, with both clusters at the scene's distance. */
  void leases() throws Exception {
    try (FlakyTcpProxy source = line(scene.setup.etcd)) {
      try (EtcdCluster twin = startTwin();
          FlakyTcpProxy destination = line(twin)) {
        meter.repeat("migrate verify", round -> between("migrate verify", source, destination));
      }
      try (EtcdCluster empty = scene.otherCluster().start();
          FlakyTcpProxy destination = line(empty)) {
        List<String> copy = between("migrate copy --once --prefix /registry/", source, destination);
        meter.once("migrate copy, the first", copy);
        meter.repeat("migrate copy, nothing new", round -> copy);
      }
    }
  }

  private FlakyTcpProxy line(EtcdCluster cluster) throws IOException {
    FlakyTcpProxy line = FlakyTcpProxy.to(cluster.endpoints().get(0));
    line.setRoundTrip(scene.delay);
    return line;
  }

  private static List<String> between(String words, FlakyTcpProxy from, FlakyTcpProxy to) {
    return Meter.lodestone(words, "--endpoints", from.endpoint(), "--to-endpoints", to.endpoint());
  }

  /** Starts a cluster with the source's revisions and leases. */
  private EtcdCluster startTwin() throws Exception {
    Path snapshot = scene.scratch("snapshot");
    try (EtcdConnection cluster = BreadthScene.connect(scene.endpoints)) {
      cluster.downloadSnapshot(cluster.endpoints().get(0), snapshot);
    }
    EtcdCluster.Plan plan = scene.otherCluster();
    String member = BreadthScene.memberName(plan);
    meter.prepare(
        Meter.lodestone(
            "restore --bump-revision 0 --from-snapshot-file",
            snapshot,
            "--name",
            member,
            "--initial-cluster",
            BreadthScene.initialCluster(plan),
            "--data-dir",
            plan.dataDir(member)));
    return plan.start();
  }

  /** What ends a migration that is steady. */
  private interface Ending {
    void run(Path settings, Meter.Running migration) throws Exception;
  }

  /** The last one leaves the source fenced. */
  void migrations() throws Exception {
    try (EtcdCluster empty = scene.otherCluster().start()) {
      meter.once(
          "migrate cold",
          "migrate cold --from-snapshot-file",
          scene.snapshot,
          "--endpoints",
          empty.endpoints().get(0),
          "--dir",
          scene.scratch("cold"));
    }
    migrate(
        (settings, migration) -> {
          meter.repeat(
              "migrate status", round -> Meter.lodestone("migrate status --config", settings));
          meter.once("migrate abort", "migrate abort --config", settings);
        });
    migrate(
        (settings, migration) -> {
          meter.prepare(Meter.lodestone("migrate cutover --config", settings));
          meter.once("migrate rollback", "migrate rollback --config", settings);
        });
    migrate(
        (settings, migration) -> {
          migration.during(
              "migrate run: the cutover",
              "migrate run",
              () -> meter.once("migrate cutover", "migrate cutover --config", settings));
          meter.once("migrate finish", "migrate finish --config", settings);
        });
  }

  private void migrate(Ending ending) throws Exception {
    scene.deleteScratch();
    EtcdCluster.Plan plan = scene.otherCluster();
    Path dataDir = plan.dataDir(BreadthScene.memberName(plan));
    Path settings = scene.scratch("settings");
    meter.once(
        "migrate init",
        "migrate init --keep-rollback --endpoints",
        scene.endpoints,
        "--to-endpoints",
        plan.endpoints().get(0),
        "--to-initial-cluster",
        BreadthScene.initialCluster(plan),
        "--to-data-dir",
        Objects.requireNonNull(dataDir.getParent()),
        "--dir",
        scene.scratch("journal"),
        "--output-file",
        settings);
    meter.once("migrate plan", "migrate plan --config", settings);
    try (Meter.Running migration = meter.start(Meter.lodestone("migrate run --config", settings))) {
      migration.until("migrate run: the seed", () -> Files.exists(dataDir.resolve("member")));
      EtcdCluster destination = plan.startWithoutWaiting();
      try (destination) {
        migration.until(
            "migrate run: until steady",
            () -> migration.process.output().toLowerCase(Locale.ROOT).contains("steady"));
        ending.run(settings, migration);
      }
    }
  }
}
