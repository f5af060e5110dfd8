package io.lodestone.testkit.production;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Breaks each guarantee with stock etcd's own tools, to show that the oracle notices. */
@Tag("slow")
final class ApplicationsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  @TempDir Path folder;
  private EtcdCluster cluster;
  private Applications applications;

  @BeforeEach
  void start() throws Exception {
    cluster = plan("first").start();
    applications = new Applications(cluster.channel(0), Duration.ofSeconds(10));
    applications.addContenderAt(cluster.channel(0));
    applications.start();
    applications.register(3);
  }

  @AfterEach
  void stop() {
    applications.close();
    cluster.close();
  }

  private EtcdCluster.Plan plan(String name) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name));
  }

  private EtcdCluster startCopy() throws Exception {
    String snapshot = folder.resolve("snapshot.db").toString();
    cluster.etcdctl("snapshot", "save", snapshot);
    EtcdCluster.Plan copy = plan("copy");
    String peer = copy.peerUrls().get("m1");
    ProgramRunner.run(
        List.of(
            cluster.release().snapshotTool().toString(),
            "snapshot",
            "restore",
            snapshot,
            "--name=m1",
            "--data-dir=" + copy.dataDir("m1"),
            "--initial-cluster=m1=" + peer,
            "--initial-advertise-peer-urls=" + peer));
    return copy.start();
  }

  private void assertReports(String violation) {
    assertThatThrownBy(() -> applications.verify(PATIENCE)).hasMessageContaining(violation);
  }

  @Test
  void acceptsRestart() throws Exception {
    cluster.member(0).kill();
    cluster.member(0).start();

    applications.verify(PATIENCE);
  }

  @Test
  void reportsLockHolderThatStaysAtOldCluster() throws Exception {
    try (EtcdCluster copy = startCopy()) {
      applications.addContenderAt(copy.channel(0));

      await().atMost(Duration.ofMinutes(1)).until(() -> !applications.violations().isEmpty());
      assertReports("two clients hold one lock");
    }
  }

  @Test
  void reportsLostRegistrations() throws Exception {
    cluster.etcdctl("del", "--prefix", "/apps/live/");

    assertReports("3 live services have lost their keys");
  }

  @Test
  void reportsAbandonedKeyThatStays() throws Exception {
    cluster.etcdctl("put", "/apps/abandoned/forever", "");

    assertReports("abandoned keys do not expire");
  }

  @Test
  void reportsRevisionThatGoesBack() throws Exception {
    try (EtcdCluster copy = startCopy()) {
      IntStream.range(0, 100).forEach(i -> applications.write());
      applications.moveTo(copy.channel(0));

      assertReports("the revision went back");
    }
  }

  @Test
  void reportsCacheThatMissedChanges() throws Exception {
    applications.setWriting(false);
    applications.verify(PATIENCE);
    try (EtcdCluster copy = startCopy()) {
      cluster.etcdctl("put", "/apps/only-in-first", "");
      applications.verify(PATIENCE);
      AppClient other = new AppClient(() -> copy.channel(0));
      IntStream.range(0, 10).forEach(i -> other.put("only-in-copy", 0));
      cluster.member(0).kill();
      applications.moveTo(copy.channel(0));

      assertReports("a cache is stale");
    }
  }
}
