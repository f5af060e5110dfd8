package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.cli.Cli;
import io.lodestone.cli.RunningAgent;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.Kubernetes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** What the documentation says of restoring the etcd of a Kubernetes cluster. */
@Tag("slow")
@Tag("ci")
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class KubernetesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path folder;

  @Test
  void aClusterGoesOnFromAnEarlierPointWithThePodsItHadThen() throws Exception {
    String repository = "file:" + folder.resolve("repository");
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    String endpoint = plan.endpoints().get(0);
    EtcdCluster etcd = plan.start();
    try (Kubernetes kubernetes = Kubernetes.start(folder.resolve("kubernetes"), endpoint)) {
      kubernetes.startControllers();
      List<String> pods;
      long point;
      try (RunningAgent agent =
          new RunningAgent(folder.resolve("agent.log"), List.of(endpoint), repository)) {
        agent.awaitDurable(1);
        kubernetes.kubectl("create", "deployment", "web", "--image=web", "--replicas=3");
        await().atMost(TIMEOUT).until(() -> pods(kubernetes).size() == 3);
        pods = pods(kubernetes);
        point = revision(etcd);

        kubernetes.kubectl("delete", "deployment", "web");
        kubernetes.kubectl("create", "deployment", "late", "--image=late", "--replicas=1");
        await().atMost(TIMEOUT).until(() -> pods(kubernetes).size() == 1);
        agent.awaitDurable(revision(etcd));
      } finally {
        etcd.close();
      }

      kubernetes.stopControllers();
      try (ChildProcess store = restored(repository, point, endpoint)) {
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(() -> names(kubernetes, "deployments").equals(List.of("web")));
        kubernetes.startControllers();
        kubernetes.kubectl("scale", "deployment", "web", "--replicas=4");
        await().atMost(TIMEOUT).until(() -> pods(kubernetes).size() == 4);
        assertThat(pods(kubernetes)).containsAll(pods);
        assertThat(store.isAlive()).isTrue();
      }
    }
  }

  /** A schema is all that this proves: there are no nodes that could run a pod. */
  @Test
  void theManifestOfTheAgentIsValidAndSoAreItsSettings() throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    try (EtcdCluster etcd = plan.start();
        Kubernetes kubernetes =
            Kubernetes.start(folder.resolve("kubernetes"), etcd.endpoints().get(0))) {
      String manifest = Path.of("../..", "docs", "examples", "agent", "kubernetes.yaml").toString();
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> kubernetes.kubectl("get", "namespace", "kube-system").contains("Active"));
      kubernetes.kubectl("apply", "--validate=strict", "--filename", manifest);
      Path settings = folder.resolve("agent.yaml");
      Files.writeString(
          settings,
          kubernetes.kubectl(
              "get",
              "configmap",
              "lodestone-agent",
              "--namespace=kube-system",
              "--output=jsonpath={.data.agent\\.yaml}"));
      SettingsLocation pod =
          new SettingsLocation(Map.of("KEYSET", Keyset.generate().toJson()), folder);
      Cli.Outcome check =
          Cli.run(pod, "backup", "agent", "--config", settings.toString(), "--check");
      assertThat(check.exitCode()).as(check.err()).isZero();
    }
  }

  private ChildProcess restored(String repository, long revision, String endpoint)
      throws Exception {
    String directory = folder.resolve("store").toString();
    Cli.report(
        "restore",
        "--repository",
        repository,
        "--to-revision",
        Long.toString(revision),
        "--bump-revision",
        "auto",
        "--store-dir",
        directory);
    String url = "http://" + endpoint;
    return Cli.start(
        folder.resolve("store.log"),
        "store",
        "--data-dir",
        directory,
        "--listen-client-urls",
        url,
        "--advertise-client-urls",
        url);
  }

  private static List<String> pods(Kubernetes kubernetes) throws Exception {
    return names(kubernetes, "pods");
  }

  private static List<String> names(Kubernetes kubernetes, String type) throws Exception {
    return kubernetes
        .kubectl("get", type, "--output=jsonpath={.items[*].metadata.name}")
        .lines()
        .flatMap(line -> List.of(line.split(" ")).stream())
        .toList();
  }

  private static long revision(EtcdCluster etcd) {
    RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    return KVGrpc.newBlockingStub(etcd.channel(0)).range(read).getHeader().getRevision();
  }
}
