package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.Kubernetes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real API server goes on with a promoted standby, and another one shows a moment of the past.
 */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class StandbyKubernetesTest {
  @TempDir Path folder;

  private static String color(Kubernetes api) throws Exception {
    return api.kubectl("get", "configmap", "paint", "--output=jsonpath={.data.color}");
  }

  private static void paint(Kubernetes api, String color) throws Exception {
    api.kubectl("patch", "configmap", "paint", "--patch={\"data\":{\"color\":\"" + color + "\"}}");
  }

  @Test
  void kubectlSeesThePresentAfterAPromotionAndThePastAtAMoment() throws Exception {
    try (BackedUpEtcd source = new BackedUpEtcd(folder)) {
      long red;
      try (FlakyTcpProxy address = FlakyTcpProxy.to(source.endpoint);
          RunningStandby standby = new RunningStandby(source.standby(), folder.resolve("standby"));
          Kubernetes api = Kubernetes.start(folder.resolve("api"), address.endpoint())) {
        api.kubectl("create", "configmap", "paint", "--from-literal=color=red");
        red = source.fill("mark/", 1);
        paint(api, "green");
        source.awaitDurable(source.fill("mark/", 1));
        source.lose();

        standby.run("promote", "--endpoints", source.endpoint).succeeded();
        address.redirect(standby.endpoint);

        await()
            .atMost(RunningStandby.TIMEOUT)
            .ignoreExceptions()
            .until(() -> color(api).equals("green"));
        paint(api, "blue");
        // Revision 0 is answered from the API server's cache, which has had to list again.
        await()
            .atMost(RunningStandby.TIMEOUT)
            .ignoreExceptions()
            .until(
                () ->
                    api.kubectl(
                            "get", "--raw=/api/v1/namespaces/default/configmaps?resourceVersion=0")
                        .contains("blue"));
      }

      try (RunningStandby past =
              new RunningStandby(
                  source.standby().at(RecoveryTarget.of(red)), folder.resolve("past"));
          Kubernetes api = Kubernetes.start(folder.resolve("past-api"), past.endpoint)) {
        assertThat(color(api)).isEqualTo("red");
        assertThatThrownBy(() -> paint(api, "black"))
            .hasMessageContaining("not supported for learner");
      }
    }
  }
}
