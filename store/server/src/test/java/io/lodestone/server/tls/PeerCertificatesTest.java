package io.lodestone.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.server.EmbeddedStore;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members that speak TLS with each other. */
@Tag("slow")
@Tag("ci")
@Tag("jdk")
final class PeerCertificatesTest {
  private static final EtcdRelease RELEASE = EtcdRelease.newest().orElseThrow();
  private static final int MEMBERS = 3;

  @TempDir private Path folder;
  private final List<Integer> ports = FreePorts.take(2 * MEMBERS);

  /**
   * The authority is replaced too, so a member that came back could not speak with the old ones.
   */
  @Test
  void membersTakeNewCertificatesWhileTheyRun() throws Exception {
    certify("first");
    try (EmbeddedStore one = start(0);
        EmbeddedStore two = start(1)) {
      EmbeddedStore late = start(2);
      put(late, "before");
      late.close();

      certify("second");
      try (EmbeddedStore again = start(2)) {
        put(again, "after");
        put(one, "there");
        put(two, "everywhere");
      }
    }
  }

  /** Puts certificates of a new authority in the place of those before. */
  private void certify(String name) throws Exception {
    CertificateAuthority authority =
        CertificateAuthority.named("authority", Files.createDirectory(folder.resolve(name)));
    Identity member = authority.issuePkcs8("member");
    Files.writeString(folder.resolve("ca.crt"), Files.readString(authority.caFile()));
    Files.writeString(folder.resolve("member.crt"), Files.readString(member.certificate()));
    Files.writeString(folder.resolve("member.key"), Files.readString(member.key()));
  }

  private String peerUrl(int member) {
    return "https://127.0.0.1:" + ports.get(MEMBERS + member);
  }

  private EmbeddedStore start(int member) throws Exception {
    return EmbeddedStore.builder()
        .dataDir(folder.resolve("m" + member))
        .port(ports.get(member))
        .flags(
            "--name=m" + member,
            "--listen-peer-urls=" + peerUrl(member),
            "--initial-advertise-peer-urls=" + peerUrl(member),
            "--initial-cluster=m0=" + peerUrl(0) + ",m1=" + peerUrl(1) + ",m2=" + peerUrl(2),
            "--peer-client-cert-auth",
            "--peer-trusted-ca-file=" + folder.resolve("ca.crt"),
            "--peer-cert-file=" + folder.resolve("member.crt"),
            "--peer-key-file=" + folder.resolve("member.key"))
        .start();
  }

  private static void put(EmbeddedStore store, String key) throws Exception {
    assertThat(
            ProgramRunner.run(
                List.of(
                    RELEASE.etcdctl().toString(),
                    "--endpoints",
                    store.endpoint(),
                    "--command-timeout=20s",
                    "put",
                    key,
                    "1")))
        .isEqualTo("OK\n");
  }
}
