package io.lodestone.restore.machine.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.Kubernetes;
import io.lodestone.testkit.OwnThread;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class ApiServerTest {
  @Test
  void countsForbiddenAsReadyOnlyIfItLasts(@TempDir Path folder) throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        Kubernetes kubernetes =
            Kubernetes.start(
                folder,
                etcd.member(0).endpoint(),
                Kubernetes.apiServers().get(0),
                List.of("--authorization-mode=RBAC"))) {
      URI url = URI.create(kubernetes.kubectl("config", "view", "-o", "jsonpath={..server}"));
      ApiServer server =
          new ApiServer(
              new StaticPod("kube-apiserver", List.of(), true),
              Map.of("secure-port", Integer.toString(url.getPort())));
      assertThat(kubernetes.kubectl("delete", "clusterrolebinding", "system:public-info-viewer"))
          .contains("deleted");
      await()
          .atMost(1, TimeUnit.MINUTES)
          .untilAsserted(
              () ->
                  assertThatThrownBy(
                          () -> kubernetes.kubectl("--as=system:anonymous", "get", "--raw=/readyz"))
                      .hasMessageContaining("Forbidden"));

      CompletableFuture<Optional<String>> probe =
          OwnThread.supply(() -> Assertions.assertDoesNotThrow(server::probe));

      assertThatThrownBy(() -> probe.get(5, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
      assertThat(probe.get(1, TimeUnit.MINUTES)).isEmpty();
    }
  }
}
