package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.cli.Lodestone;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code lodestone recover} on the node, with kubeadm's own manifest and certificates. Runs with
 * {@code -Dlodestone.recover.kills=N}, and kills so many recoveries.
 */
@OnNode
@Isolated
@Tag("slow")
@EnabledIfSystemProperty(named = "lodestone.recover.kills", matches = ".*")
final class RecoveredControlPlaneTest {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveredControlPlaneTest.class);
  private static final String PKI = "/etc/kubernetes/pki/etcd/";
  private static final List<String> STEPS =
      List.of("restoring", "stopping", "swapping", "starting", "waiting", "verifying");

  @TempDir Path folder;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void oneCommandBringsTheEarlierStateBackWheneverItIsKilled(KubernetesNode node) throws Exception {
    Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    node.kubectl("create", "configmap", "precious", "--from-literal=answer=42");
    KubernetesNode.run(
        lodestone(
            node,
            "backup snapshot --keep-files=auto --endpoints=https://127.0.0.1:2379 --cacert=%sca.crt --cert=%1$shealthcheck-client.crt --key=%1$shealthcheck-client.key"
                .formatted(PKI)));
    node.kubectl("delete", "configmap/precious");
    node.kubectl("create", "configmap", "later");

    long seed = Long.getLong("lodestone.recover.seed", System.nanoTime());
    Random random = new Random(seed);
    List<String> recover =
        lodestone(node, "recover --yes --replace-running --installation=kubeadm --output=json");
    // A recovery stops these where they are static pods, which they are not here. An API server
    // without its etcd would hold each request of the kubelet for a minute.
    node.switchOff("kube-controller-manager", "kube-scheduler", "kube-apiserver");
    try {
      for (int round = 0; round < Integer.getInteger("lodestone.recover.kills"); round++) {
        String step = killAtRandom(recover, folder.resolve(round + ".log"), random);
        LOG.warn("seed {}, round {}: killed after '{}'", seed, round, step);
        if (round % 2 == 0) {
          assertThat(KubernetesNode.run(recover)).contains("\"proved\" : true");
          awaitConfigMap(node, "precious");
        }
        KubernetesNode.run(lodestone(node, "recover --undo --yes"));
        awaitConfigMap(node, "later");
      }
    } finally {
      node.switchOn("kube-apiserver", "kube-controller-manager", "kube-scheduler");
    }

    DurableFiles.deleteTree(node.folder().resolve("lib/etcd"));
    DurableFiles.deleteTree(node.folder().resolve("kubernetes/pki"));
    // etcd still runs, and cannot be asked without the certificates.
    assertThatThrownBy(
            () -> KubernetesNode.run(lodestone(node, "recover --yes --installation=kubeadm")))
        .hasMessageContaining("may still have a quorum");
    String said = KubernetesNode.run(recover);
    LOG.warn(said);
    assertThat(said).contains("\"proved\" : true");
    TestNamespace.eventually("the earlier state")
        .ignoreException(UncheckedIOException.class)
        .untilAsserted(
            () ->
                assertThat(node.kubectl("get", "configmaps"))
                    .contains("precious")
                    .doesNotContain("later"));
  }

  private List<String> lodestone(KubernetesNode node, String line) {
    String[] words =
        (line
                + (line.startsWith("recover") ? " --no-agent" : "")
                + " --repository="
                + folder.resolve("backup")
                + " --keyset="
                + folder.resolve("keyset.json"))
            .split(" ", -1);
    return node.within(JavaProgram.command(Lodestone.class, List.of(), words));
  }

  private static String killAtRandom(List<String> command, Path log, Random random)
      throws Exception {
    String step = "node: " + STEPS.get(random.nextInt(STEPS.size()));
    try (ChildProcess killed = ChildProcess.start(command, Map.of(), log)) {
      TestNamespace.eventually(step)
          .pollInterval(Duration.ofMillis(5))
          .until(() -> killed.output().contains(step) || !killed.isAlive());
      boolean unused = killed.endsWithin(Duration.ofMillis(random.nextInt(200)));
      // nsenter's child is the program.
      List<ProcessHandle> programs =
          ProcessHandle.of(killed.pid()).stream().flatMap(ProcessHandle::children).toList();
      programs.forEach(ProcessHandle::destroyForcibly);
      int unusedToo = killed.waitFor(60);
      assertThat(killed.output()).contains(step);
    }
    return step;
  }

  /** Asks etcd, since the API server is down. */
  private static void awaitConfigMap(KubernetesNode node, String name) {
    List<String> get =
        List.of(
            EtcdRelease.of("3.5").etcdctl().toString(),
            "--cacert=" + PKI + "ca.crt",
            "--cert=" + PKI + "healthcheck-client.crt",
            "--key=" + PKI + "healthcheck-client.key",
            "get",
            "--keys-only",
            "/registry/configmaps/default/" + name);
    TestNamespace.eventually("the ConfigMap " + name)
        .ignoreException(UncheckedIOException.class)
        .until(() -> KubernetesNode.run(node.within(get)).contains(name));
  }
}
