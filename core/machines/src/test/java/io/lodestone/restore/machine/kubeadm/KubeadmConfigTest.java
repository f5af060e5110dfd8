package io.lodestone.restore.machine.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.ExternalEtcd;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.controlplane.StaticPod;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  @Test
  void correctsSectionOnlyIfItNamesAnotherEtcd() {
    String local = "etcd:\n  local:\n    dataDir: /var/lib/etcd";
    String external = KubeadmConfig.external(flags("https://a:2379,https://b:2379"));
    KubeadmConfigUpdate moved = update(new ExternalEtcd(List.of()));
    KubeadmConfigUpdate stacked = update(new StaticPod("etcd", List.of(), true));

    assertThat(moved.correction(local, flags("https://a:2379,https://b:2379"))).hasValue(external);
    assertThat(moved.correction(external, flags("https://c:2379")))
        .hasValue(KubeadmConfig.external(flags("https://c:2379")));
    assertThat(stacked.correction(external, flags("https://127.0.0.1:2379"))).hasValue(local);
    assertThat(moved.correction(external, flags("https://b:2379"))).isEmpty();
    assertThat(moved.correction("", flags("https://b:2379"))).isEmpty();
    assertThat(stacked.correction(local, flags("https://127.0.0.1:2379"))).isEmpty();
  }

  private static Map<String, String> flags(String servers) {
    return Map.of(
        "etcd-servers",
        servers,
        "etcd-cafile",
        "/ca.crt",
        "etcd-certfile",
        "/api.crt",
        "etcd-keyfile",
        "/api.key");
  }

  private static KubeadmConfigUpdate update(Service member) {
    return new KubeadmConfigUpdate(
        new Machine(Path.of("unused"), "cp1", Optional.empty()),
        new Installation(
            Installation.Kind.KUBEADM,
            Optional.empty(),
            List.of(),
            "/var/lib/etcd",
            Optional.empty(),
            Optional.empty(),
            Installation.ClientAccess.onLoopback("/ca.crt", "/server"),
            member,
            List.of()));
  }
}
