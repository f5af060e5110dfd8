package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A machine with a real systemd loses its data, its certificates and its unit. For k3s, RKE2 and
 * k0s, a script runs stock etcd on the files that their sources give it.
 */
@Tag("slow")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
final class RecoverBareMachineTest {
  private static final String FLAGS =
      " --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379 --client-cert-auth"
          + " --initial-advertise-peer-urls http://127.0.0.1:2380 --trusted-ca-file %s --cert-file %s.crt --key-file %2$s.key";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"k3s", "rke2"})
  void aServerOfRancherComesBack(String program) throws Exception {
    String server = "/var/lib/rancher/" + program + "/server";
    String ca = server + "/tls/etcd/server-ca.crt";
    String client = server + "/tls/etcd/client";
    String unit = program.equals("k3s") ? program : "rke2-server";
    try (SystemdMachine machine = machine(ca, client)) {
      machine.write(server + "/token", "K10secret");
      machine.program(
          program,
          """
          mkdir -p %1$s/db/etcd && cd %1$s/db/etcd
          [ -e name ] || printf host-%%08x $$ >name
          etcd --name $(cat name) --data-dir . --initial-cluster $(cat name)=http://127.0.0.1:2380%2$s &
          echo $! >/run/etcd.pid
          wait"""
              .formatted(server, FLAGS.formatted(ca, client)));
      // RKE2's etcd is a pod, which outlives the unit.
      machine.unit(
          unit,
          "ExecStart=/usr/local/bin/"
              + program
              + " server\n"
              + (unit.equals(program) ? "" : "KillMode=process"));
      machine.program(
          "rke2-killall.sh", "while kill -9 $(cat /run/etcd.pid) 2>/dev/null; do sleep 0.1; done");
      loseAndRecover(machine, unit, ca, client, "/var/lib/rancher");
      assertThat(machine.path(server + "/token")).hasContent("K10secret");
      assertThat(machine.run(etcdctl(ca, client) + "member list"))
          .contains(Files.readString(machine.path(server + "/db/etcd/name")));
    }
  }

  @Test
  void aControllerOfK0sComesBack() throws Exception {
    String ca = "/var/lib/k0s/pki/etcd/ca.crt";
    String client = "/var/lib/k0s/pki/apiserver-etcd-client";
    try (SystemdMachine machine = machine(ca, client)) {
      machine.program(
          "k0s",
          "exec etcd --name host --data-dir /var/lib/k0s/etcd" + FLAGS.formatted(ca, client));
      machine.unit(
          "k0scontroller",
          "ExecStart=/usr/local/bin/k0s controller\n[Install]\nWantedBy=multi-user.target");
      loseAndRecover(machine, "k0scontroller", ca, client, "/var/lib/k0s");

      assertThat(machine.run("systemctl is-enabled k0scontroller")).startsWith("enabled");
      machine.run("lodestone recover --undo --yes");
      assertThat(machine.run("! systemctl is-enabled k0scontroller")).startsWith("disabled");
    }
  }

  @Test
  void aStoreComesBack() throws Exception {
    String ca = "/etc/pki/own/ca.crt";
    String client = "/etc/pki/own/member";
    try (SystemdMachine machine = machine(ca, client)) {
      machine.unit(
          "lodestone-store",
          "Environment=LODESTONE_WARM_UP=false\nExecStart=/usr/local/bin/lodestone store --name m1 --data-dir /var/lib/store"
              + FLAGS.formatted(ca, client));
      loseAndRecover(machine, "lodestone-store", ca, client, "/var/lib/store /etc/pki/own");
    }
  }

  private SystemdMachine machine(String ca, String client) throws Exception {
    SystemdMachine machine = new SystemdMachine(folder.resolve("machine"), "host");
    CertificateAuthority authority = CertificateAuthority.named("etcd", folder);
    CertificateAuthority.Identity identity = authority.issueEc("member");
    machine.write(ca, Files.readString(authority.caFile()));
    machine.write(client + ".crt", Files.readString(identity.certificate()));
    machine.write(client + ".key", Files.readString(identity.key()));
    return machine;
  }

  private static String tls(String ca, String client) {
    return " --endpoints https://127.0.0.1:2379 --cacert %s --cert %s.crt --key %2$s.key "
        .formatted(ca, client);
  }

  private static String etcdctl(String ca, String client) {
    return EtcdRelease.of("3.5").etcdctl() + tls(ca, client);
  }

  private void loseAndRecover(
      SystemdMachine machine, String unit, String ca, String client, String lost) throws Exception {
    Path keyset = Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    String backup = " --repository " + folder.resolve("backup") + " --keyset " + keyset;
    machine.boot("--net");
    machine.run(
        "chown etcd " + client + ".key && chmod 640 " + client + ".key && systemctl start " + unit);
    await()
        .atMost(SystemdMachine.TIMEOUT)
        .failFast(
            () ->
                assertThat(
                        machine.run(
                            "systemctl is-active " + unit + " || cat /var/lib/" + unit + ".log"))
                    .startsWith("active"))
        .ignoreException(IOException.class)
        .until(() -> machine.run(etcdctl(ca, client) + "put precious 42").contains("OK"));
    machine.run("lodestone backup snapshot --keep-files auto" + tls(ca, client) + backup);
    machine.run(
        "systemctl stop %s; rm -r %s /etc/systemd/system/%1$s.service; systemctl daemon-reload"
            .formatted(unit, lost));
    if (unit.equals("rke2-server")) {
      machine.run("rke2-killall.sh");
    }

    assertThat(machine.recoverWithoutAgent("lodestone recover --yes --output json" + backup))
        .contains("\"proved\" : true", "\"backup\" : \"no-agent\"", "NOT BACKED UP");
    assertThat(machine.run(etcdctl(ca, client) + "get precious")).contains("42");
    assertThat(machine.run("stat -c '%U %a' " + client + ".key"))
        .isEqualToIgnoringNewLines("etcd 640");
  }

  @Test
  void recoversRke2WithCustomDataDirectoryAndNewerCredentials() throws Exception {
    String server = "/var/lib/own/server";
    String ca = server + "/tls/etcd/server-ca.crt";
    String client = server + "/tls/etcd/client";
    try (SystemdMachine machine = machine(ca, client)) {
      machine.write("/etc/rancher/rke2/config.yaml.d/disk.yaml", "data-dir: /var/lib/own");
      machine.write(server + "/cred/passwd", "kept");
      machine.write("/etc/passwd-in-data", "kept");
      machine.write(server + "/db/etcd/name", "host-1");
      // As a pod, RKE2's etcd is no child of the server. A child would count as a wrapped member.
      machine.program(
          "rke2",
          """
          grep -f /etc/passwd-in-data %s/cred/passwd || exit 1
          (etcd --name host-1 --data-dir %1$s/db/etcd%s & echo $! >/var/lib/own/pid)
          while kill -0 $(cat /var/lib/own/pid); do sleep 0.2; done"""
              .formatted(server, FLAGS.formatted(ca, client)));
      machine.program(
          "rke2-killall.sh",
          "while kill -9 $(cat ${RKE2_DATA_DIR:-/var/lib/rancher/rke2}/pid); do sleep 0.1; done");
      machine.unit("rke2-server", "ExecStart=/usr/local/bin/rke2 server\nKillMode=process");
      machine.boot("--net");
      machine.run("systemctl start rke2-server");
      await()
          .atMost(SystemdMachine.TIMEOUT)
          .ignoreException(IOException.class)
          .until(() -> machine.run(etcdctl(ca, client) + "put precious 42").contains("OK"));
      Path keyset = Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
      String backup = " --repository " + folder.resolve("backup") + " --keyset " + keyset;
      machine.run("lodestone backup snapshot --keep-files auto" + tls(ca, client) + backup);
      machine.write(server + "/cred/passwd", "rotated");

      assertThat(
              machine.recoverWithoutAgent(
                  "lodestone recover --yes --replace-running --quorum-timeout 1m --output json"
                      + backup))
          .contains("\"proved\" : true");

      machine.run("echo rotated >/etc/passwd-in-data");
      machine.run("lodestone recover --undo --yes --quorum-timeout 1m");
      assertThat(machine.path(server + "/cred/passwd")).hasContent("rotated");
    }
  }
}
