package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores members one by one from the end of a lineage, which another cluster continues. */
@NullMarked
@Tag("slow")
final class ReplacedLineageLocksTest {
  private static final List<String> NAMES = List.of("m1", "m2", "m3");

  @TempDir Path folder;
  private String firstHolder = "";

  @BeforeEach
  void backUpLock() throws Exception {
    try (EtcdCluster old = plan("old", 1).start()) {
      firstHolder = takeLock(old);
      backUp(old);
    }
  }

  @Test
  @Tag("ci")
  void endsLeaseThatLostItsLockInLaterLineage() throws Exception {
    EtcdCluster.Plan second = plan("second", 3);
    NAMES.forEach(name -> restore(second, name));
    try (EtcdCluster cluster = second.start()) {
      cluster.etcdctl("lease", "revoke", firstHolder);
      String unused = takeLock(cluster);
      backUp(cluster);
    }

    EtcdCluster.Plan third = plan("third", 3);
    List<String> messages = NAMES.stream().map(name -> restore(third, name)).toList();

    try (EtcdCluster cluster = third.start()) {
      assertThat(cluster.etcdctl("lease", "list")).contains("found 1").doesNotContain(firstHolder);
      assertThat(cluster.etcdctl("get", "lock")).contains(firstHolder);
    }
    assertThat(messages).allSatisfy(text -> assertThat(text).contains("all leases end"));
  }

  @Test
  @Tag("ci")
  void keepsLeasesOfMemberThatIsRestoredAfterItsClusterWasBackedUp() throws Exception {
    EtcdCluster.Plan restored = plan("restored", 3);
    restore(restored, "m1");
    restore(restored, "m2");
    try (EtcdCluster majority = restored.startWithoutWaiting()) {
      majority.member(2).kill();
      majority.awaitReady(0);
      backUp(majority);
    }
    DurableFiles.deleteTree(restored.dataDir("m3"));

    assertThat(restore(restored, "m3")).doesNotContain("all leases end");

    try (EtcdCluster cluster = restored.start()) {
      assertThat(cluster.etcdctl("lease", "list")).contains(firstHolder);
    }
  }

  private EtcdCluster.Plan plan(String name, int members) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).members(members);
  }

  /** Returns the holder's lease, which is also the lock's value. */
  private static String takeLock(EtcdCluster cluster) throws Exception {
    String lease = cluster.etcdctl("lease", "grant", "600").split(" ", 3)[1];
    cluster.etcdctl("put", "lock", lease, "--lease", lease);
    return lease;
  }

  private void backUp(EtcdCluster cluster) {
    Cli.run("backup", "snapshot", "--endpoints=" + cluster.endpoints().get(0), repository())
        .succeeded();
  }

  private String repository() {
    return "--repository=" + folder.resolve("repository");
  }

  /** Returns the command's messages. */
  private String restore(EtcdCluster.Plan plan, String name) {
    String members =
        plan.peerUrls().entrySet().stream()
            .map(Object::toString)
            .collect(Collectors.joining(",", "--initial-cluster=", ""));
    return Cli.run(
            "restore",
            repository(),
            "--at=2",
            members,
            "--name=" + name,
            "--data-dir=" + plan.dataDir(name))
        .succeeded()
        .err();
  }
}
