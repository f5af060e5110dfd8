package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.RestoreResource;
import java.io.IOException;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The operator is killed, doubled and cut off from its API server while it works. */
@OnNode
@Isolated
@LongForm
@Tag("slow")
final class OperatorFaultsTest {
  private static final int KILLS = 20;

  /** A ready operator needs some seconds for its first step, and must get through many steps. */
  private static final int LONGEST_LIFE_MILLIS = 10_000;

  /** The repository has one history without a gap, whose newest state is the cluster's. */
  static void assertUnbroken(TestNamespace here, String backup, EtcdConnection cluster) {
    here.awaitDurable(backup, cluster.revision());
    JsonNode history = describe(here, backup);
    assertThat(history.path("lineage").asText()).endsWith("-1");
    assertThat(history.path("restorable")).hasSize(1);
    assertThat(history.path("bases")).hasSize(1);
    String repository = "--repository=" + here.repository(backup);
    KubernetesNode.lodestone("backup", "verify", repository);
    long last = history.path("lastRevision").asLong();
    assertThat(
            KubernetesNode.lodestone(
                "restore", "drill", repository, "--to-revision=" + last, "--output=json"))
        .contains(Integer.toUnsignedString(SteadyWriter.hash(cluster, last)));
  }

  private static JsonNode describe(TestNamespace here, String backup) {
    return here.node()
        .client()
        .getKubernetesSerialization()
        .unmarshal(
            KubernetesNode.lodestone(
                "backup", "describe", "--repository=" + here.repository(backup), "--output=json"),
            JsonNode.class);
  }

  @Test
  void everythingHealsThoughTheOperatorIsKilledAtRandomMoments(TestNamespace here)
      throws Exception {
    long seed = Long.getLong("lodestone.operator.seed", System.nanoTime());
    System.out.println("-Dlodestone.operator.seed=" + seed);
    Random random = new Random(seed);
    here.putCredentials();
    try (EtcdConnection clients = MovedClusterTest.declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      here.declareBackup("old", "old");
      here.awaitDurable("old", clients.revision());
      CompletableFuture<Void> work =
          CompletableFuture.runAsync(
              () -> doEverything(here, writer), task -> new Thread(task).start());
      int kills = 0;
      for (; kills < KILLS || !work.isDone(); kills++) {
        TestNamespace.eventually("an operator")
            .until(() -> here.node().operators().stream().anyMatch(Readiness::isPodReady));
        Instant moment = Instant.now().plusMillis(random.nextInt(LONGEST_LIFE_MILLIS));
        TestNamespace.eventually("the moment").until(() -> Instant.now().isAfter(moment));
        here.node().operators().forEach(here.node()::kill);
        if (random.nextInt(4) == 0) {
          here.pods("lodestone.io/etcdrestore").forEach(here.node()::kill);
        }
      }
      work.get();
      System.out.println(kills + " kills");
      assertUnbroken(here, "old", clients);
    }
  }

  @Test
  void twoOperatorsDoEverythingOnce(TestNamespace here) {
    KubernetesNode node = here.node();
    here.putCredentials();
    node.operatorNamespace().install("mistake");
    try (EtcdConnection clients = MovedClusterTest.declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      node.operatorNamespace().awaitRollout("deployment/mistake-operator");
      here.declareBackup("old", "old");
      String first = here.awaitDurable("old", clients.revision()).writer.orElseThrow();
      assertThat(here.awaitDurable("old", clients.revision() + 1).writer).contains(first);

      node.kill(node.operatorNamespace().get(Pod.class, first));
      assertThat(here.awaitDurable("old", clients.revision() + 1).writer.orElseThrow())
          .isNotEqualTo(first);
      doEverything(here, writer);
      assertUnbroken(here, "old", clients);
    } finally {
      node.helm("uninstall", "mistake", "--namespace=lodestone");
    }
  }

  private static void doEverything(TestNamespace here, SteadyWriter writer) {
    here.declareEtcd("stopped", 3, 0);
    here.declare("EtcdRestore", "volumes", "cluster: stopped, backup: old, volumes: {}");
    assertThat(
            here.awaitReason(RestoreResource.class, "volumes", "Completed").getStatus().hashKvEqual)
        .contains(true);

    here.install(
        "db", "operator.enabled=false", "store.enabled=true", "store.backup.enabled=false");
    assertThat(
            here.awaitReason(ClusterResource.class, "db-store", "Healthy").getStatus().readyMembers)
        .contains("3/3");
    here.declare("EtcdRestore", "running", "cluster: db-store, backup: old");
    assertThat(
            here.awaitReason(RestoreResource.class, "running", "Completed").getStatus().hashKvEqual)
        .contains(true);
    here.node().helm("uninstall", "db", "--namespace=" + here.name());

    here.declare("EtcdMigration", "move", MovedClusterTest.MOVE + ", cutover: true");
    here.awaitReason(MigrationResource.class, "move", "CutOver");
    MovedClusterTest.assertInUse(here, "new", writer);
    here.awaitRollout("statefulset/old");
    MovedClusterTest.step(here, "rollback: true", "RolledBack");
    MovedClusterTest.assertInUse(here, "old", writer);
  }

  @Test
  void backupAndMigrationGoOnThroughAMinuteWithoutTheApiServer(TestNamespace here)
      throws IOException {
    here.putCredentials();
    try (EtcdConnection clients = MovedClusterTest.declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      here.declareBackup("old", "old");
      here.declare("EtcdMigration", "move", MovedClusterTest.MOVE);
      here.awaitReason(MigrationResource.class, "move", "Following");
      here.awaitDurable("old", clients.revision());

      here.node().switchOff("kube-apiserver");
      try {
        Instant back = Instant.now().plusSeconds(60);
        TestNamespace.eventually("a minute").until(() -> Instant.now().isAfter(back));
        long revision = clients.revision();
        TestNamespace.eventually("the backup")
            .until(() -> describe(here, "old").path("lastRevision").asLong() >= revision);
      } finally {
        here.node().switchOn("kube-apiserver");
      }

      assertUnbroken(here, "old", clients);
      MovedClusterTest.step(here, "cutover: true, finish: true", "Finished");
      MovedClusterTest.assertInUse(here, "new", writer);
      assertThat(
              here.node()
                  .operators()
                  .get(0)
                  .getStatus()
                  .getContainerStatuses()
                  .get(0)
                  .getRestartCount())
          .isZero();
    }
  }
}
