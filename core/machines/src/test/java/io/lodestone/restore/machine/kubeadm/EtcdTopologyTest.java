package io.lodestone.restore.machine.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.controlplane.StaticPod;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class EtcdTopologyTest {
  @ParameterizedTest
  @CsvSource({
    "migration,                    127.0.0.1, true,  etcd1,     false, true",
    "point during a migration,     etcd1,     true,  etcd1,     false, true",
    "rollback,                     etcd1,     false, 127.0.0.1, true,  true",
    "abort,                        etcd1,     true,  127.0.0.1, true,  true",
    "second migration,             etcd1,     false, etcd4,     false, true",
    "always stacked,               127.0.0.1, true,  127.0.0.1, true,  false",
    "always external,              etcd1,     false, etcd1,     false, false",
    "lost manifest,                127.0.0.1, true,  127.0.0.1, false, false",
    "lost manifest of used member, cp1,       true,  cp1,       false, false",
    "mistyped endpoint,            127.0.0.1, true,  wrong,     true,  false",
    "broken manifest,              127.0.0.1, true,  \"[,       false, false"
  })
  void tellsMoveFromAccident(
      String event,
      String before,
      boolean hadMember,
      String after,
      boolean hasMember,
      boolean moved) {
    assertThat(topology(after, hasMember).hasMovedSince(topology(before, hadMember)))
        .as(event)
        .isEqualTo(moved);
  }

  private static EtcdTopology topology(String server, boolean hasMember) {
    KeptFile api = manifest("kube-apiserver", "--etcd-servers=https://" + server + ":2379");
    KeptFile member = manifest("etcd", "--advertise-client-urls=https://cp1:2379");
    return EtcdTopology.in(hasMember ? List.of(api, member) : List.of(api));
  }

  private static KeptFile manifest(String program, String flag) {
    byte[] yaml =
        ("spec: {containers: [{command: [\"" + flag + "\"]}]}").getBytes(StandardCharsets.UTF_8);
    return new KeptFile(
        StaticPod.manifestOf(program),
        "root",
        "root",
        0600,
        Optional.of(Base64.getEncoder().encodeToString(yaml)));
  }
}
