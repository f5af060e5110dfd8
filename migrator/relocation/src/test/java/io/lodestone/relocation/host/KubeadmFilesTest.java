package io.lodestone.relocation.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.Machine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KubeadmFilesTest {
  private static final String MANIFEST =
      """
      # edited by hand
      spec:
        containers:
        - name: kube-apiserver
          command:
          - kube-apiserver
          - "--etcd-servers=https://127.0.0.1:2379"
          - --etcd-servers-overrides=/events#https://events:2379
          - --etcd-cafile=/pki/ca.crt # ours
          - --etcd-certfile=/pki/client.crt
          - --etcd-keyfile=/pki/client.key
      """;

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "  \n"})
  void changesOnlyTheFlagInTheManifest(String lineEnd, @TempDir Path root) throws Exception {
    Path file = root.resolve("etc/kubernetes/manifests/kube-apiserver.yaml");
    String text = MANIFEST.replace("\n", lineEnd);
    MachineFiles.write(file, text, MachineFiles.PRIVATE);
    ApiServerPod pod = new ApiServerPod(new Machine(root, "cp1", Optional.empty()));
    Map<String, String> before = pod.etcdFlags();

    pod.rewrite(Map.of(ApiServerPod.SERVERS, "https://a:2379,https://b:2379"));
    assertThat(file).hasContent(text.replace("127.0.0.1", "a:2379,https://b"));
    pod.rewrite(before);

    assertThat(file).hasContent(text);
    assertThat(file.getParent().toFile().list()).containsExactly("kube-apiserver.yaml");
  }

  @Test
  void replacesOnlyTheEtcdSectionWhereverItIs() {
    Random random = new Random(1);
    String local = "etcd:\n  local:\n\n# our disk\n    dataDir: /$1";
    String external = "etcd:\n  external: {}";
    for (int round = 0; round < 100; round++) {
      List<String> sections =
          new ArrayList<>(List.of(local, "dns: {}", "apiServer:\n  etcd: x", "etcdx:\n- a"));
      Collections.shuffle(sections, random);
      String document =
          String.join(random.nextBoolean() ? "\n" : "\r\n\r\n", sections)
              + "\n".repeat(random.nextInt(3));

      String changed = KubeadmConfig.replace(document, external);

      assertThat(changed).isEqualTo(document.replace(local, external));
      assertThat(KubeadmConfig.replace(changed, KubeadmConfig.find(document).group()))
          .isEqualTo(document);
    }
  }

  @Test
  void refusesExtraArgsThatAnUpgradeWouldBringBack() {
    assertThatThrownBy(
            () ->
                KubeadmConfig.find("apiServer:\n  extraArgs:\n  - name: etcd-servers\netcd: {}\n"))
        .hasMessageContaining("extraArgs");
  }
}
