package io.lodestone.restore.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class KubeadmConfigTest {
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
