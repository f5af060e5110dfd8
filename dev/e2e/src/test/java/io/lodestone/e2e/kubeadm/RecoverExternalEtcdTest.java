package io.lodestone.e2e.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.Kubernetes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A real API server and its etcd on two machines with systemd, which are reached over ssh. */
@NullMarked
@Tag("slow")
@EnabledIf("io.lodestone.e2e.kubeadm.RecoverKubernetesTest#isPossible")
final class RecoverExternalEtcdTest {
  private static final String PKI = "/etc/kubernetes/pki/";
  private static final String ENCRYPTION = PKI + "encryption.yaml";
  private static final String HOSTS = "--hosts=etcd1,cp1";

  @TempDir Path folder;
  private final List<Integer> ports = FreePorts.take(5);
  private final String endpoint = "http://127.0.0.1:" + ports.get(0);
  private final Path apiServer;

  RecoverExternalEtcdTest() throws IOException {
    apiServer = Kubernetes.apiServers().get(0);
  }

  @Test
  void rehearsesRecoversAndUndoes() throws Exception {
    try (SystemdMachine etcd = new SystemdMachine(folder.resolve("etcd1"), "etcd1");
        SystemdMachine plane = new SystemdMachine(folder.resolve("cp1"), "cp1")) {
      start(etcd, plane);
      Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
      for (SystemdMachine machine : List.of(etcd, plane)) {
        machine.run(
            "lodestone backup snapshot --keep-files=auto --endpoints="
                + endpoint
                + " "
                + String.join(" ", backup()));
      }
      assertThat(kubectl(plane, "create secret generic later")).contains("created");
      assertThat(
              recover(
                      "--rehearse",
                      "--etcd-binary=" + EtcdRelease.of("3.5").etcd(),
                      "--apiserver-binary=" + apiServer)
                  .succeeded()
                  .out())
          .contains("files of etcd1", "certificates of cp1", "1 secret")
          .doesNotContain("skipped");
      etcd.run("systemctl stop etcd");
      plane.run("rm " + PKI + "api.key; sed -i 's/name: old/name: new/' " + ENCRYPTION);

      assertThat(
              SystemdMachine.requireOnlyAgentMissing(recover(HOSTS, "--accept=lost-writes").err()))
          .contains("On cp1, a control plane that uses etcd at " + endpoint, "the aesgcm key old")
          .containsSubsequence(
              "cp1: stopping", "etcd1: stopping", "etcd1: verifying", "cp1: finishing");

      assertThat(kubectl(plane, "get secrets")).contains("precious").doesNotContain("later");
      assertThat(SystemdMachine.requireOnlyAgentMissing(recover(HOSTS, "--undo").err()))
          .doesNotContain("falls back");
      assertThat(kubectl(plane, "get secrets")).contains("precious", "later");
    }
  }

  private void start(SystemdMachine etcd, SystemdMachine plane) throws Exception {
    installMember(etcd);
    installApiServer(plane);
    Path key = SystemdMachine.newKey(folder);
    etcd.serveSsh(ports.get(3), key);
    plane.serveSsh(ports.get(4), key);
    Files.writeString(
        folder.resolve("ssh_config"),
        "Host etcd1\nPort %s\nHost cp1\nPort %s\n".formatted(ports.get(3), ports.get(4))
            + SystemdMachine.sshSettings(key));
    etcd.boot();
    plane.boot();
    etcd.run("install -d -o etcd -m 700 /var/lib/etcd && systemctl start etcd ssh");
    plane.run("systemctl start kube-apiserver ssh");
    await()
        .atMost(SystemdMachine.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .ignoreException(IOException.class)
        .until(() -> kubectl(plane, "create secret generic precious").contains("created"));
    // After a migration, the settings still describe how the member joined.
    etcd.run(
        "sed -i 's/\"new\"/\"existing\"/; s|CLUSTER=\"|&cp1=http://127.0.0.1:"
            + ports.get(2)
            + ",|' /etc/etcd/member.env");
  }

  private void installMember(SystemdMachine machine) throws IOException {
    machine.unit(
        "etcd", "Environment=ETCD_WAL_DIR=/unused\nType=notify\nUser=etcd\nExecStart=/bin/false\n");
    machine.write(
        "/etc/systemd/system/etcd.service.d/member.conf",
        """
        [Service]
        Environment=
        EnvironmentFile=
        EnvironmentFile=/etc/etcd/member.env
        ExecStart=
        ExecStart=/usr/local/bin/etcd
        """);
    machine.write(
        "/etc/etcd/member.env",
        """
        ETCD_NAME="etcd1"
        ETCD_DATA_DIR="/var/lib/etcd/etcd1"
        ETCD_LISTEN_CLIENT_URLS="%1$s"
        ETCD_ADVERTISE_CLIENT_URLS="%1$s"
        ETCD_LISTEN_PEER_URLS="%2$s"
        ETCD_INITIAL_ADVERTISE_PEER_URLS="%2$s"
        ETCD_INITIAL_CLUSTER="etcd1=%2$s"
        ETCD_INITIAL_CLUSTER_STATE="new"
        """
            .formatted(endpoint, "http://127.0.0.1:" + ports.get(1)));
  }

  private void installApiServer(SystemdMachine machine) throws Exception {
    CertificateAuthority.Identity identity =
        CertificateAuthority.named("ca", folder).issueEc("api");
    machine.write(PKI + "api.crt", Files.readString(identity.certificate()));
    machine.write(PKI + "api.key", Files.readString(identity.key()));
    machine.write(PKI + "tokens", "admin,admin,admin,system:masters");
    machine.write(
        ENCRYPTION,
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: old, secret: %s}]}}]}]
        """
            .formatted("a".repeat(32)));
    machine.unit(
        "kube-apiserver",
        """
        KillSignal=SIGKILL
        ExecStart=%s --etcd-servers=%s --secure-port=%s --encryption-provider-config=%s \
        --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
        --tls-cert-file=%5$sapi.crt --tls-private-key-file=%5$sapi.key --token-auth-file=%5$stokens \
        --service-account-key-file=%5$sapi.key --service-account-signing-key-file=%5$sapi.key \
        --service-account-issuer=https://test --authorization-mode=RBAC
        """
            .formatted(apiServer, endpoint, ports.get(2), ENCRYPTION, PKI));
  }

  private String kubectl(SystemdMachine machine, String line) throws Exception {
    return machine.run(
        "%s --server=https://127.0.0.1:%s --token=admin --cache-dir=/run/cache --insecure-skip-tls-verify %s"
            .formatted(apiServer.resolveSibling("kubectl"), ports.get(2), line));
  }

  private List<String> backup() {
    return List.of(
        "--repository=" + folder.resolve("backup"), "--keyset=" + folder.resolve("keyset.json"));
  }

  private Cli.Outcome recover(String... options) {
    List<String> words = new ArrayList<>(List.of("recover", "--yes", "--quorum-timeout=2m"));
    words.add(
        "--ssh="
            + SystemdMachine.ssh("bin", "ssh").orElseThrow()
            + " -F "
            + folder.resolve("ssh_config"));
    words.addAll(backup());
    words.addAll(List.of(options));
    return Cli.run(words.toArray(String[]::new));
  }
}
