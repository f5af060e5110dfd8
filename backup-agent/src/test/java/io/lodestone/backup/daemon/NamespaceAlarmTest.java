package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import io.lodestone.repository.deletions.DeletionIncident;
import io.lodestone.repository.deletions.DeletionReports;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.Kubernetes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Lets a real control plane delete namespaces, also some that are older than the agent. */
@NullMarked
@Tag("slow")
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class NamespaceAlarmTest {
  @TempDir Path folder;

  @Test
  void reportsLargeNamespaceButNotShortLivedOnes() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        Kubernetes kubernetes =
            Kubernetes.start(
                Files.createDirectory(folder.resolve("kubernetes")), etcd.endpoints().get(0));
        Repository repository =
            Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()))) {
      kubernetes.startControllers("namespace");
      createNamespace(kubernetes, "ci1", 60);
      createNamespace(kubernetes, "shop", 105);
      try (RunningDaemon agent =
          new RunningDaemon(
              folder,
              "agent",
              "clusters:",
              "  prod: {source: {endpoints: "
                  + etcd.endpoints()
                  + "}, repository: "
                  + folder.resolve("backup")
                  + "}")) {
        agent.awaitDurable("prod", cluster.revision());
        DeletionReports reports = new DeletionReports(repository, repository.lineages().get(0));

        kubernetes.kubectl("delete", "namespace", "ci1");
        kubernetes.kubectl("delete", "namespace", "shop");
        await().atMost(Duration.ofMinutes(1)).until(() -> !reports.byRevision().isEmpty());
        createNamespace(kubernetes, "ci2", 25);
        long beforeLast = cluster.revision();
        kubernetes.kubectl("delete", "namespace", "ci2");
        agent.awaitDurable("prod", cluster.revision());

        RecoveryTarget last = RecoveryTarget.beforeLast(RecoveryTarget.Incident.MASS_DELETION);
        assertThat(reports.list())
            .singleElement()
            .returns("the namespace shop was deleted", DeletionIncident::description);
        List<AmbiguousDeletionException.Candidate> candidates =
            catchThrowableOfType(
                    AmbiguousDeletionException.class,
                    () -> new LineageResolver(repository, Clock.systemUTC()).toRestore(last))
                .candidates();
        assertThat(Long.parseLong(candidates.get(0).at())).isGreaterThanOrEqualTo(beforeLast);
        assertThat(candidates).hasSizeGreaterThan(1);
      }
    }
  }

  private void createNamespace(Kubernetes kubernetes, String name, int objects) throws Exception {
    String configMap = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {generateName: item-}\n";
    Path manifest = Files.writeString(folder.resolve(name + ".yaml"), configMap.repeat(objects));
    kubernetes.kubectl("create", "namespace", name);
    kubernetes.kubectl("-n", name, "create", "--validate=false", "-f", manifest.toString());
  }
}
