package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a TLS option, {@code host:port} means https in every option. */
@Tag("slow")
final class TlsAddressesTest {
  @TempDir Path folder;
  private final String address = "127.0.0.1:" + FreePorts.take();
  private CertificateAuthority ca;
  private CertificateAuthority.Identity server;

  @BeforeEach
  void issueCertificates() throws Exception {
    ca = CertificateAuthority.named("ca", folder);
    server = ca.issuePkcs8("server");
  }

  @Test
  void reachesProxyAndSwitchesIt() throws Exception {
    Path token = Files.writeString(folder.resolve("token"), "a-token-that-is-long-enough");
    try (EtcdCluster old = cluster("3.5", "old");
        EtcdCluster fresh = cluster("3.5", "new");
        ChildProcess proxy =
            against(old.endpoints().get(0))
                .start(
                    folder.resolve("proxy.log"),
                    "proxy",
                    "--listen-addr=" + address,
                    "--data-dir=" + folder.resolve("proxy"),
                    "--admin-token-file=" + token,
                    "--cert-file=" + server.certificate(),
                    "--key-file=" + server.key())) {
      Commands admin = against(address).and(List.of("--admin-token-file=" + token));
      awaitSuccess(proxy, admin, "proxy status");
      String to = fresh.endpoints().get(0);

      assertThat(
              against(old.endpoints().get(0))
                  .report(
                      "migrate plan",
                      "--to-running",
                      "--to-endpoints=" + to,
                      "--dir=" + folder.resolve("migration"),
                      "--proxies=" + address,
                      "--proxy-token-file=" + token)
                  .toString())
          .contains("https://" + address + " uses");
      assertThat(admin.report("proxy switch", "--to-endpoints=" + to).toString())
          .contains("https://" + to);
    }
  }

  @Test
  void promotesReplicaWithAnotherCa() throws Exception {
    CertificateAuthority other = CertificateAuthority.named("other", folder);
    CertificateAuthority.Identity own = other.issuePkcs8("replica");
    try (EtcdCluster source = cluster("3.5", "old");
        ChildProcess replica =
            against(source.endpoints().get(0))
                .start(
                    folder.resolve("replica.log"),
                    "replica",
                    "--data-dir=" + folder.resolve("replica"),
                    "--listen-client-urls=https://" + address,
                    "--cert-file=" + own.certificate(),
                    "--key-file=" + own.key())) {
      Commands oneCa = against(source.endpoints().get(0)).and(List.of("--replica=" + address));
      Commands bothCas = oneCa.and(List.of("--replica-cacert=" + other.caFile()));
      source.etcdctl("--cacert=" + ca.caFile(), "put", "a", "1");
      awaitSuccess(replica, bothCas, "replica verify");
      Commands replicasCa =
          Commands.with(
              "--endpoints=" + source.endpoints().get(0),
              "--replica=" + address,
              "--cacert=" + other.caFile());

      assertRefusedPlainly(replicasCa);
      source.member(0).kill();
      assertRefusedPlainly(oneCa);
      bothCas.run("replica promote");
    }
  }

  @Test
  void readsV2Keys() throws Exception {
    try (EtcdCluster both = cluster("3.4", "old", "--enable-v2")) {
      String member = both.endpoints().get(0);
      against(member).run("migrate v2", "--from=" + member);
      against(member).run("migrate v2", "--from=https://" + member, "--from-cacert=" + ca.caFile());
      assertThat(against(member).attempt("migrate v2", "--from=http://" + member).exitCode())
          .isOne();
    }
  }

  @Test
  void warnsOfPeerCertificateForAnotherAddress() throws Exception {
    CertificateAuthority.Identity peer = ca.issueForAddress("peer", "127.0.0.9");
    try (EtcdCluster source = cluster("3.5", "old")) {
      Commands plan =
          against(source.endpoints().get(0))
              .and(
                  List.of(
                      "--to-endpoints=" + address,
                      "--to-initial-cluster=m1=https://127.0.0.1:" + FreePorts.take(),
                      "--to-data-dir=" + folder.resolve("new"),
                      "--dir=" + folder.resolve("migration")));

      assertThat(
              plan.report(
                      "migrate plan",
                      "--by-log",
                      "--to-peer-cert=" + peer.certificate(),
                      "--to-peer-key=" + peer.key())
                  .toString())
          .contains("[127.0.0.9], so the peer ports will refuse this machine's address 127.0.0.1");
      assertThat(plan.report("migrate plan").toString()).contains("(--by-members; --by-log)");
    }
  }

  private void assertRefusedPlainly(Commands mistaken) throws Exception {
    try (ChildProcess promote =
        mistaken.start(Files.createTempFile(folder, "promote", ".log"), "replica promote")) {
      assertThat(promote.waitFor(90)).isOne();
      assertThat(promote.output()).contains("trusted CA").doesNotContain("io.netty");
    }
  }

  private Commands against(String endpoint) {
    return Commands.with("--endpoints=" + endpoint, "--cacert=" + ca.caFile());
  }

  private EtcdCluster cluster(String release, String name, String... flags) throws Exception {
    EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of(release), folder.resolve(name))
            .token(name)
            .flags("--cert-file=" + server.certificate(), "--key-file=" + server.key())
            .flags(flags)
            .start();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .untilAsserted(() -> cluster.etcdctl("--cacert=" + ca.caFile(), "get", "a"));
    return cluster;
  }

  private static void awaitSuccess(ChildProcess server, Commands commands, String command)
      throws IOException {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> !server.isAlive() || commands.attempt(command).exitCode() == 0);
    assertThat(server.isAlive()).as(server.output()).isTrue();
  }
}
