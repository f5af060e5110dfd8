package io.lodestone.restore.machine.kept;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.controlplane.StaticPod;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class FileReferencesTest {
  private static final List<String> NOISE =
      List.of(
          "--cert-file=",
          "/",
          "..",
          "a",
          "\n",
          "\r",
          "\0",
          "é",
          "#",
          "'",
          "[",
          "{",
          ": ",
          "- ",
          "spec",
          "*",
          "&",
          "$",
          " ");

  @Test
  void findsReferenceAfterAnyOtherText() {
    Random random = new Random(1);
    for (int round = 0; round < 2000; round++) {
      String text =
          random
                  .ints(random.nextInt(20), 0, NOISE.size())
                  .mapToObj(NOISE::get)
                  .collect(Collectors.joining())
              + "\n--key-file=/etc//key\r\nEnvironmentFile=-/optional\n";
      KeptFile manifest =
          new KeptFile(
              StaticPod.manifestOf("etcd"),
              "root",
              "root",
              0600,
              Optional.of(
                  Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));

      assertThat(FileReferences.required(List.of(manifest)))
          .as(text)
          .contains("/etc/key")
          .doesNotContain("/optional");
    }
  }

  @Test
  void ignoresEnvironmentFilesThatDropInHasReset() {
    assertThat(
            FileReferences.required(
                List.of(
                    kept("/etc/old.env", "ETCD_KEY_FILE=/etc/old.key"),
                    kept(
                        "/etc/systemd/system/etcd.service.d/member.conf",
                        "EnvironmentFile=\r\nEnvironmentFile=/etc/member.env\r\n"),
                    kept(
                        "/usr/lib/systemd/system/etcd.service",
                        "EnvironmentFile=/etc/etcd.env\nEnvironmentFile=/etc/old.env"))))
        .containsExactly("/etc/member.env");
  }

  @Test
  void ignoresFlagsOfReplacedCommand() {
    KeptFile packaged =
        kept(
            "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf",
            "Environment=\"ARGS=--kubeconfig=/etc/kubelet.conf\"\nExecStart=/usr/bin/kubelet $ARGS \\\n --config=/etc/old.yaml");
    KeptFile standalone =
        kept(
            "/etc/systemd/system/kubelet.service.d/20-etcd.conf",
            "ExecStart=\nExecStart=/usr/bin/kubelet --config=/etc/own.yaml");

    assertThat(FileReferences.required(List.of(packaged)))
        .containsExactly("/etc/kubelet.conf", "/etc/old.yaml");
    assertThat(FileReferences.required(List.of(standalone, packaged)))
        .containsExactly("/etc/own.yaml");
  }

  @Test
  void doesNotRequireCaBundleOfSystem() {
    assertThat(
            FileReferences.required(
                List.of(
                    kept(
                        "/etc/lodestone/agent.env",
                        "SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt"))))
        .isEmpty();
  }

  private static KeptFile kept(String path, String text) {
    return new KeptFile(
        path,
        "root",
        "root",
        0600,
        Optional.of(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
  }
}
