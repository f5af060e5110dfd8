package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas, standbys and proxies of an etcd whose only guard is the client certificate. */
@Tag("slow")
final class GuardedCopiesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir Path folder;
  private final String address = "127.0.0.1:" + FreePorts.take();
  private EtcdCluster cluster;
  private String serverFlags;
  private String clientFlags;
  private String caFlag;

  @BeforeEach
  void startEtcd() throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("ca", folder);
    CertificateAuthority.Identity server = authority.issuePkcs8("server");
    CertificateAuthority.Identity root = authority.issuePkcs8("root");
    CertificateAuthority.Identity nameless = authority.issuePkcs8("");
    serverFlags =
        "--cert-file=%s --key-file=%s --trusted-ca-file=%s"
            .formatted(server.certificate(), server.key(), authority.caFile());
    caFlag = "--cacert=" + authority.caFile();
    clientFlags = "%s --cert=%s --key=%s".formatted(caFlag, nameless.certificate(), nameless.key());
    cluster =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
            .flags(Cli.words(serverFlags, "--client-cert-auth", "--bcrypt-cost=4"))
            .clientTls(
                new EtcdCluster.ClientTls(authority.caFile(), root.certificate(), root.key()))
            .start();
    cluster.etcdctl("put", "/secret", "swordfish");
  }

  @AfterEach
  void stopEtcd() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"replica", "standby", "proxy"})
  void refusesAnOpenPortUnlessThatIsAccepted(String kind) throws Exception {
    String command = command(kind, "http");
    try (ChildProcess refused = start(command)) {
      assertRefused(refused);
    }
    try (ChildProcess accepted = start(command + " --accept lost-authentication")) {
      awaitSecret(accepted, "--endpoints=" + address);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"replica", "standby", "proxy"})
  void servesClientsWithACertificate(String kind) throws Exception {
    try (ChildProcess copy = start(command(kind, "https") + " " + serverFlags)) {
      String endpoint = "--endpoints=https://" + address + " ";
      awaitSecret(copy, endpoint + clientFlags);
      assertThat(get(endpoint + caFlag)).doesNotContain("swordfish");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"replica", "proxy"})
  void endsWhenTheSourceStopsDemandingALogin(String kind) throws Exception {
    cluster.etcdctl("user", "add", "root:secret");
    cluster.etcdctl("user", "grant-role", "root", "root");
    cluster.etcdctl("auth", "enable");
    String polling = kind.equals("replica") ? " --poll-interval=100ms" : "";
    try (ChildProcess copy = start(command(kind, "http") + " --user=root:secret" + polling)) {
      awaitSecret(copy, "--user=root:secret --endpoints=" + address);
      assertThat(get("--endpoints=" + address)).doesNotContain("swordfish");

      cluster.etcdctl("auth", "disable");

      assertRefused(copy);
    }
  }

  private String command(String kind, String scheme) {
    String source = " --endpoints=" + cluster.endpoints().get(0) + " " + clientFlags;
    String dataDir = " --data-dir=" + folder.resolve("copy");
    String listen = " --listen-client-urls=" + scheme + "://" + address;
    if (kind.equals("standby")) {
      Path repository = folder.resolve("repository");
      Cli.run(Cli.words("backup snapshot --repository=" + repository + source)).succeeded();
      return "replica --follow --from-repository=" + repository + dataDir + listen;
    }
    return kind + source + dataDir + (kind.equals("proxy") ? " --listen-addr=" + address : listen);
  }

  private ChildProcess start(String command) throws IOException {
    return Cli.start(Files.createTempFile(folder, "copy", ".log"), Cli.words(command));
  }

  private static void assertRefused(ChildProcess copy) throws Exception {
    assertThat(copy.waitFor(TIMEOUT.toSeconds())).as(copy.output()).isEqualTo(1);
    assertThat(copy.output()).contains("--trusted-ca-file", "--accept lost-authentication");
  }

  private void awaitSecret(ChildProcess copy, String options) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              assertThat(copy.isAlive()).as(copy.output()).isTrue();
              return get(options).contains("swordfish");
            });
  }

  /** Returns what etcdctl prints, or why it has failed. */
  private String get(String options) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of(cluster.release().etcdctl().toString()));
    command.addAll(
        List.of(Cli.words("get /secret --consistency=s --command-timeout=2s " + options)));
    try {
      return ProgramRunner.run(command);
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
