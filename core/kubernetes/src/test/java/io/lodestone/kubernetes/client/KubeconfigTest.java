package io.lodestone.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.kubernetes.TestJson;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only reads files: no server is contacted. */
final class KubeconfigTest {
  private static final String CONFIG =
      """
      clusters: [{name: prod, cluster: {server: "https://prod.test:6443/"}}]
      users:
      - name: admin
        user: {token: hunter2, exec: null}
      contexts: [{name: prod, context: {cluster: prod, user: admin}}]
      current-context: prod
      """;

  @TempDir Path folder;

  @Test
  void theFirstFileThatHasANameDefinesIt() throws Exception {
    Path first =
        Files.writeString(
            folder.resolve("first"),
            "clusters: [{name: prod, cluster: {server: 'first.test:443'}}]");
    Path second = Files.writeString(folder.resolve("second"), CONFIG);

    List<Path> files =
        Kubeconfig.defaultFiles(
            Map.of("KUBECONFIG", first + "::" + folder.resolve("absent") + ":" + second));

    assertThat(Kubeconfig.read(files, Optional.empty()).server())
        .isEqualTo("https://first.test:443");
  }

  @Test
  void aFileThatPowerShellHasSavedIsTheSame() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("config"), CONFIG.replace("\n", "\r\n"), StandardCharsets.UTF_16);

    Kubeconfig kubeconfig = Kubeconfig.read(List.of(file), Optional.empty());

    assertThat(kubeconfig.server()).isEqualTo("https://prod.test:6443");
    assertThat(kubeconfig.user().fields()).isEqualTo(TestJson.json("{'token':'hunter2'}"));
  }

  @Test
  void noOtherClusterStandsInForAMissingOne() {
    assertThatThrownBy(() -> read(CONFIG, Optional.of("staging")))
        .hasMessage("the kubeconfig has no context 'staging'");
    assertThatThrownBy(() -> read("", Optional.empty())).hasMessageContaining("no current-context");
    assertThatThrownBy(() -> Kubeconfig.defaultFiles(Map.of("HOME", folder.toString()), folder))
        .hasMessageContaining("there is no kubeconfig");
  }

  @Test
  void usesAdminFileOfControlPlaneUnlessAnotherIsNamed() throws Exception {
    Path admin = Files.createDirectories(folder.resolve("etc/kubernetes")).resolve("admin.conf");
    Files.writeString(admin, CONFIG);

    assertThat(Kubeconfig.defaultFiles(Map.of("HOME", folder.toString()), folder))
        .containsExactly(admin);
    assertThatThrownBy(
            () -> Kubeconfig.defaultFiles(Map.of("KUBECONFIG", folder + "/typo"), folder))
        .hasMessageContaining("there is no kubeconfig");
  }

  @Test
  void aFileThatContainsItselfIsRefused() {
    assertThatThrownBy(() -> read("a: &a [*a, *a]", Optional.empty()))
        .isInstanceOf(InvalidConfigException.class);
  }

  @Test
  void anyDamageIsReadOrRefusedWithoutShowingTheToken() throws Exception {
    Random random = new Random(40);
    String letters = "{}[]:,\"' \n\t-@/%9";
    for (int i = 0; i < 1_000; i++) {
      StringBuilder damaged = new StringBuilder(CONFIG);
      damaged.setCharAt(
          random.nextInt(CONFIG.length()), letters.charAt(random.nextInt(letters.length())));
      try {
        assertThat(read(damaged.toString(), Optional.empty()).server()).startsWith("http");
      } catch (InvalidConfigException e) {
        assertThat(e.getMessage() + e.hint()).doesNotContain("hunter2");
      }
    }
  }

  private Kubeconfig read(String text, Optional<String> context) throws IOException {
    return Kubeconfig.read(List.of(Files.writeString(folder.resolve("config"), text)), context);
  }
}
