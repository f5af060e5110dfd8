package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.RestoreResource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The chart, and the plain manifests that are made of it. */
@OnNode
@Isolated
@Tag("slow")
final class InstallationTest {
  private static final Path MANIFESTS = KubernetesNode.PROJECT.resolve("operator/manifests.yaml");
  private static final String CHART = KubernetesNode.CHART.toString();
  private static final String ALL_OPTIONS =
      "--set=store.enabled=true,store.backup.enabled=false,networkPolicy.enabled=true,dashboards.enabled=true";

  /** {@code -Dlodestone.update=true} writes them again. */
  @Test
  void thePlainManifestsAreTheChartWithItsDefaults(KubernetesNode node) throws IOException {
    String rendered = node.helm("template", "lodestone", CHART, "--namespace=lodestone");
    if (Boolean.getBoolean("lodestone.update")) {
      Files.writeString(MANIFESTS, rendered);
    }
    assertThat(node.client().resourceList(Files.readString(MANIFESTS)).items())
        .containsExactlyInAnyOrderElementsOf(node.client().resourceList(rendered).items());
  }

  @Test
  void allOptionsGiveObjectsThatTheApiServerTakes(KubernetesNode node, @TempDir Path folder)
      throws IOException {
    assertThat(
            node.helm("lint", "--strict", CHART, ALL_OPTIONS, "--set=serviceMonitor.enabled=true"))
        .contains("0 chart(s) failed");
    Path all =
        Files.writeString(
            folder.resolve("all.yaml"),
            node.helm(
                "template",
                "all",
                CHART,
                ALL_OPTIONS,
                "--set=store.tlsSecret=tls,store.podAnnotations.a=b,operator.nodeSelector.a=b"));
    assertThat(node.kubectl("create", "--dry-run=server", "--filename=" + all))
        .contains("networkpolicy", "poddisruptionbudget", "all-dashboards");
    assertThatThrownBy(() -> node.helm("template", CHART, "--set=store.enabled=true"))
        .hasMessageContaining("backed up by default");
    assertThat(node.kubectl("explain", "etcdrestore.spec.toTime")).contains("10 minutes ago");
  }

  @Test
  @LongForm
  void aBackupOutlastsUpgradeUninstallAndPlainManifests(TestNamespace here) {
    KubernetesNode node = here.node();
    here.declareEtcd("etcd", 1);
    here.putCredentials();
    here.declareBackup("etcd", "etcd");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      Optional<String> lineage = here.awaitDurable("etcd", etcd.revision()).lineage;

      node.installOperator(
          "operator.namespaces={" + here.name() + "}",
          "networkPolicy.enabled=true",
          "dashboards.enabled=true");
      assertThat(node.kubectl("get", "clusterroles")).doesNotContain("lodestone");
      here.declare(
          "EtcdRestore",
          "keys",
          "cluster: etcd, backup: etcd, keys: {prefixes: [/], dryRun: true}");
      here.awaitReason(RestoreResource.class, "keys", "Completed");
      here.awaitDurable("etcd", etcd.revision());

      node.helm("uninstall", "lodestone", "--namespace=lodestone", "--wait");
      TestNamespace.eventually("the operator's end").until(() -> etcd.leases().isEmpty());
      writer.awaitWrites();
      node.kubectl(
          "apply",
          "--server-side",
          "--force-conflicts",
          "--filename=" + CHART + "/crds",
          "--filename=" + MANIFESTS);
      node.operatorNamespace().awaitRollout("deployment/lodestone-operator");

      assertThat(here.awaitDurable("etcd", etcd.revision()).lineage).isEqualTo(lineage);
      OperatorFaultsTest.assertUnbroken(here, "etcd", etcd);
      node.kubectl("delete", "--filename=" + MANIFESTS);
    } finally {
      node.installOperator();
    }
  }
}
