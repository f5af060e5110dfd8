package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The steps of {@code docs/reference/kubeadm.md}, with the etcd that kubeadm has set up for the
 * node itself.
 */
@OnNode
@Isolated
@Tag("slow")
final class ControlPlaneTest {
  private static final String BACKUP = "control-plane";

  @Test
  void itIsBackedUpAndComesBackAfterItsEtcdIsLost(KubernetesNode node, @TempDir Path folder)
      throws IOException {
    TestNamespace system = new TestNamespace(node, "kube-system");
    Path pki = node.folder().resolve("kubernetes/pki/etcd");
    Path keyset = Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    system.putSecret(
        "etcd-client",
        Map.of(
            "ca.crt",
            Files.readString(pki.resolve("ca.crt")),
            "tls.crt",
            Files.readString(pki.resolve("healthcheck-client.crt")),
            "tls.key",
            Files.readString(pki.resolve("healthcheck-client.key"))));
    system.putSecret(
        "backups",
        Map.of(
            "AWS_ACCESS_KEY_ID",
            "test-access",
            "AWS_SECRET_ACCESS_KEY",
            "test-secret",
            "keyset.json",
            Files.readString(keyset)));
    system.applyExample("operator/kubeadm.yaml");
    assertThat(system.awaitReason(ClusterResource.class, BACKUP, "Healthy").getStatus().leader)
        .contains("node");
    system.awaitReason(BackupResource.class, BACKUP, "Writing");

    if (LongForm.ENABLED) {
      TlsOptions tls =
          TlsOptions.trusting(pki.resolve("ca.crt"))
              .withClientCertificate(
                  pki.resolve("healthcheck-client.crt"), pki.resolve("healthcheck-client.key"));
      try (EtcdConnection etcd =
          EtcdConnection.open(ClientOptions.of("https://10.203.80.2:2379").withTls(tls))) {
        loseAndRestore(system, etcd, keyset);
      }
    }
    system.kubectl("delete", "etcdbackup,etcdcluster", BACKUP);
  }

  private static void loseAndRestore(TestNamespace system, EtcdConnection etcd, Path keyset)
      throws IOException {
    KubernetesNode node = system.node();
    system.kubectl("create", "configmap", "precious", "--from-literal=answer=42");
    system.awaitDurable(BACKUP, etcd.revision());
    Instant good = Instant.now();
    TestNamespace.eventually("ten seconds")
        .until(() -> Instant.now().isAfter(good.plusSeconds(10)));
    system.kubectl("delete", "configmap/precious");
    List<String> point =
        List.of(
            "--repository=" + system.repository(BACKUP),
            "--keyset=" + keyset,
            "--to-time=" + good,
            "--output=json",
            "--lineage=" + system.awaitDurable(BACKUP, etcd.revision()).lineage.orElseThrow());
    node.switchOff("kube-controller-manager", "kube-scheduler", "kube-apiserver");
    try {
      long revision =
          new ObjectMapper()
              .readTree(lodestone(point, "restore", "plan"))
              .path("revision")
              .asLong();
      int hash = SteadyWriter.hash(etcd, revision);

      // A bump compacts, and so changes the hash. It is compared on a restore without one.
      replaceData(node, etcd, point, "0");
      assertThat(SteadyWriter.hash(etcd, revision)).isEqualTo(hash);
      replaceData(node, etcd, point, "auto");
    } finally {
      node.switchOn("kube-apiserver", "kube-controller-manager", "kube-scheduler");
    }

    assertThat(system.get(ConfigMap.class, "precious").getData()).containsEntry("answer", "42");
    system.awaitDurable(BACKUP, etcd.revision());
    TestNamespace fresh = node.newNamespace();
    fresh.declareEtcd("etcd", 1);
    fresh.awaitReason(ClusterResource.class, "etcd", "Healthy");
    fresh.delete();
  }

  private static void replaceData(
      KubernetesNode node, EtcdConnection etcd, List<String> point, String bump)
      throws IOException {
    Path manifest = node.folder().resolve("kubernetes/manifests/etcd.yaml");
    Path aside = Files.move(manifest, node.folder().resolve("kubernetes/etcd.yaml"));
    TestNamespace.eventually("the end of etcd").until(() -> !node.runs("--data-dir=/var/lib/etcd"));
    Path data = node.folder().resolve("lib/etcd");
    DurableFiles.deleteTree(data);
    lodestone(
        point,
        "restore",
        "--name=node",
        "--initial-cluster=node=https://10.203.80.2:2380",
        "--data-dir=" + data,
        "--bump-revision=" + bump);
    Files.move(aside, manifest);
    TestNamespace.eventually("the start of etcd")
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .until(() -> etcd.revision() > 1);
  }

  @CanIgnoreReturnValue
  private static String lodestone(List<String> point, String... command) {
    return KubernetesNode.lodestone(
        Stream.concat(Stream.of(command), point.stream()).toArray(String[]::new));
  }

  @Test
  void theAgentsDaemonSetBacksItUpToo(KubernetesNode node) {
    TestNamespace system = new TestNamespace(node, "kube-system");
    system.putSecret(
        "lodestone-agent",
        Map.of(
            "AWS_ACCESS_KEY_ID",
            "test-access",
            "AWS_SECRET_ACCESS_KEY",
            "test-secret",
            "KEYSET",
            Keyset.generate().toJson(),
            "AWS_EC2_METADATA_DISABLED",
            "true"));

    system.applyExample("agent/kubernetes.yaml");

    system.awaitRollout("daemonset/lodestone-agent");
    TestNamespace.eventually("a base")
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(system.kubectl("logs", "daemonset/lodestone-agent"))
                    .contains("capturing a base"));
    system.kubectl("delete", "daemonset/lodestone-agent");
  }
}
