package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Channel;
import io.lodestone.cli.output.Report;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import io.lodestone.sandbox.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Plays the act of {@link Demo} that needs stock etcd. Two agents back up a cluster of three
 * members while clients write to it: one agent to files, the other to S3 if an S3 server is
 * installed. Then all members lose their disks, and the cluster is restored from each repository.
 */
final class DisasterDemo {
  private static final Duration UNDER_WRITES = Duration.ofSeconds(4);

  private final DemoStage stage;
  private final EtcdRelease release;
  private final Path folder;

  DisasterDemo(DemoStage stage, EtcdRelease release) throws IOException {
    this.stage = stage;
    this.release = release;
    this.folder = stage.folder("disaster");
  }

  /**
   * Plays the act, and adds a row to the report for each restore. Returns whether all hashes agree.
   */
  boolean play(Optional<S3Server> s3, Report report) throws IOException, InterruptedException {
    List<DemoRepository> stores =
        new ArrayList<>(List.of(DemoRepository.inDirectory(folder.resolve("backups"))));
    s3.ifPresent(server -> stores.add(DemoRepository.inBucket(server, "etcd")));
    ClusterStateLog before = strike(stores);
    boolean equal = true;
    for (DemoRepository store : stores) {
      equal &= restore(store, before, report);
    }
    return equal;
  }

  /**
   * Runs a cluster that is written to and backed up, and destroys it. Returns the states that were
   * recorded before.
   */
  private ClusterStateLog strike(List<DemoRepository> stores)
      throws IOException, InterruptedException {
    stage.print(
        String.format(
            Locale.ROOT,
            "\n5. Lose a whole cluster: three busy members of stock etcd %s, and %s",
            release.version(),
            stores.size() == 1 ? "an agent" : "two agents"));
    ClusterStateLog states = new ClusterStateLog();
    List<ChildProcess> agents = new ArrayList<>();
    try (EtcdCluster cluster =
            EtcdCluster.of(release, folder.resolve("cluster")).members(3).start();
        Workload writers =
            Workload.start(1, 2, false, List.of(cluster.channel(0), cluster.channel(1)))) {
      String endpoints = String.join(",", cluster.endpoints());
      for (DemoRepository store : stores) {
        agents.add(
            stage.start(
                store.environment(),
                List.of(
                    "backup",
                    "run",
                    "--endpoints",
                    endpoints,
                    "--repository",
                    store.address(),
                    "--no-encryption")));
      }
      for (int i = 0; i < stores.size(); i++) {
        try (ObjectStore backups = stores.get(i).open()) {
          stage.awaitCaptured(1, backups, agents.get(i));
        }
      }
      watch(cluster, states, UNDER_WRITES);
      stage.print(
          String.format(
              Locale.ROOT,
              "  After %d writes, every member is killed and its disk is wiped",
              writers.writes()));
      for (EtcdMember member : cluster.members()) {
        member.kill();
        DurableFiles.deleteTree(member.dataDir());
      }
      states.disasterAt(Instant.now());
    } finally {
      agents.forEach(ChildProcess::close);
    }
    return states;
  }

  private static void watch(EtcdCluster cluster, ClusterStateLog states, Duration time)
      throws InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      states.ask(cluster.channel(0));
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  /**
   * Restores the newest captured state and compares it with the state that was recorded before the
   * disaster.
   */
  private boolean restore(DemoRepository store, ClusterStateLog before, Report report)
      throws IOException, InterruptedException {
    JsonNode described =
        stage.run(
            store.environment(), List.of("backup", "describe", "--repository", store.address()));
    long durable = described.path("lastRevision").asLong();
    JsonNode newest = described.path("restorable").get(described.path("restorable").size() - 1);
    Path target = folder.resolve("restored-from-" + store.kind());
    EtcdCluster.Plan plan = EtcdCluster.of(release, target).members(3);
    JsonNode restored =
        stage.run(store.environment(), DemoStage.restoreOf(store.address(), plan, target));
    long compared = before.lastUpTo(durable);
    KeyspaceState was = before.at(compared);
    KeyspaceState is;
    try (EtcdCluster cluster = plan.start()) {
      is = KeyspaceState.of(cluster.channel(0), compared);
    }
    stage.print(is.comparedWith(was));
    Duration lost =
        Duration.between(Instant.parse(newest.path("toTime").asText()), before.disasterAt());
    report.row(
        "disaster",
        "repository",
        store.kind(),
        "revision",
        durable,
        "keys",
        is.keys(),
        "lostSeconds",
        Math.max(0, lost.toMillis()) / 1000.0,
        "restoreSeconds",
        restored.path("seconds").asDouble(),
        "comparedAtRevision",
        compared,
        "hashKvBefore",
        was.hashText(),
        "hashKvAfter",
        is.hashText(),
        "equal",
        is.equals(was));
    return is.equals(was);
  }

  /**
   * The recorded states of a cluster by revision, and the time of its disaster. Confined to one
   * thread.
   */
  private static final class ClusterStateLog {
    private final TreeMap<Long, KeyspaceState> states = new TreeMap<>();
    private Instant disasterAt = Instant.MAX;

    /** Records the state at the newest revision. */
    void ask(Channel member) {
      long revision = KeyspaceState.newestRevision(member);
      states.put(revision, KeyspaceState.of(member, revision));
    }

    /** The last recorded revision that is not above {@code revision}. */
    long lastUpTo(long revision) {
      return states.floorKey(revision);
    }

    KeyspaceState at(long revision) {
      return states.get(revision);
    }

    void disasterAt(Instant time) {
      disasterAt = time;
    }

    Instant disasterAt() {
      return disasterAt;
    }
  }
}
