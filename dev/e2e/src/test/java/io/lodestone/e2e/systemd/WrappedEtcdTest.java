package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Stock etcd behind a script under a real systemd, beside the member of a second cluster. */
@NullMarked
@Tag("slow")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class WrappedEtcdTest {
  private static final String INIT = "lodestone init --etcd-binary=none ";
  private static final String BACKUP =
      " --repository /var/lib/backup --keyset /var/lib/keyset.json";
  private static final String OTHER_CLUSTER = "etcd-events.service belongs to another cluster";

  /** The machine has a network of its own, in which member N listens on 127.0.0.N. */
  private static void boot(SystemdMachine machine, int members) throws Exception {
    Path launcher = machine.path("/usr/local/bin/lodestone");
    Files.writeString(
        launcher,
        Files.readString(launcher)
            .replace(
                "$JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -Dlodestone.launcher=/usr/local/bin/lodestone"));
    machine.program(
        "etcdctl", "exec " + EtcdRelease.of("3.5").etcdctl() + " --command-timeout=30s \"$@\"");
    machine.program(
        "start-db",
        """
        set -a; . /etc/db-variables
        url=http://127.0.0.$1
        etcd --name m$1 --listen-client-urls $url:2379 --advertise-client-urls $url:2379 \\
          --listen-peer-urls $url:2380 --initial-advertise-peer-urls $url:2380
        """);
    List<String> peers = new ArrayList<>();
    List<String> units = new ArrayList<>(List.of("etcd-events"));
    for (int n = 1; n <= members; n++) {
      machine.unit(
          "db" + n,
          "Type=notify\nNotifyAccess=all\nUser=etcd\nExecStart=/usr/local/bin/start-db " + n);
      peers.add("m" + n + "=http://127.0.0." + n + ":2380");
      units.add("db" + n);
    }
    machine.write(
        "/etc/db-variables",
        "ETCD_DATA_DIR=/var/lib/db/m$1\nETCD_INITIAL_CLUSTER=" + String.join(",", peers) + "\n");
    machine.unit(
        "etcd-events",
        """
        Type=notify
        ExecStart=/usr/local/bin/etcd --name events --data-dir /var/lib/events --initial-cluster events=http://127.0.0.1:2382 \\
          --listen-client-urls http://127.0.0.1:2383 --advertise-client-urls http://127.0.0.1:2383 \\
          --listen-peer-urls http://127.0.0.1:2382 --initial-advertise-peer-urls http://127.0.0.1:2382
        """);
    machine.boot("--net");
    machine.run(
        "install -d -o etcd /var/lib/db && systemctl start "
            + String.join(" ", units)
            + " && etcdctl put key value");
  }

  @Test
  void followsChangedScriptRepairsAndRebuildsMachine(@TempDir Path folder) throws Exception {
    try (SystemdMachine machine = new SystemdMachine(folder, "host")) {
      boot(machine, 1);
      assertThat(machine.run(INIT + "/var/lib/backup --service --auto-repair 2>&1"))
          .contains("is for db1.service, not for etcd-events.service");
      assertThat(machine.run("! " + INIT + "--auto-repair --installation etcd-events 2>&1"))
          .contains(OTHER_CLUSTER);
      assertThat(
              machine.run(
                  "! lodestone recover --installation etcd-events --replace-running --dry-run 2>&1"))
          .contains(OTHER_CLUSTER);

      machine.run(
          "set -e; echo ETCD_MAX_WALS=7 >>/etc/db-variables; systemctl restart db1; systemctl restart lodestone-agent");
      await("the sandboxed agent reads the new process")
          .atMost(SystemdMachine.TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () ->
                  machine
                      .run("cat " + InstallationRecord.FOLDER + "/db1.service.json")
                      .contains("ETCD_MAX_WALS=7"));

      machine.run(
          "set -e; systemctl stop db1; truncate --size 5000 /var/lib/db/m1/member/snap/db; systemctl start db1");
      assertThat(machine.run("etcdctl get key")).contains("value");

      machine.run(
          """
          set -e; systemctl stop lodestone-agent db1; cp /etc/lodestone/default.keyset.json /var/lib/keyset.json
          rm -r /etc/db-variables /usr/local/bin/start-db /etc/systemd/system/*db1* /var/lib/db /var/lib/lodestone-recover
          systemctl daemon-reload
          """);
      machine.run("lodestone recover --yes" + BACKUP);
      assertThat(machine.run("etcdctl get key")).contains("value");
      assertThat(machine.run("etcdctl --endpoints 127.0.0.1:2383 get key")).isBlank();
    }
  }

  @Test
  void rejoinsOnlyItsOwnCluster(@TempDir Path folder) throws Exception {
    try (SystemdMachine machine = new SystemdMachine(folder, "host")) {
      boot(machine, 3);
      machine.run(INIT + "/var/lib/backup --installation db1");
      machine.run("systemctl stop db1 etcd-events && rm -r /var/lib/db/m1 /var/lib/events");
      for (String command : List.of("--rejoin --yes", "--if-needed")) {
        assertThat(
                machine.run("! lodestone recover --installation etcd-events " + command + " 2>&1"))
            .contains(OTHER_CLUSTER);
      }

      machine.run("lodestone recover --rejoin --installation db1 --yes");
      assertThat(machine.run("etcdctl get key")).contains("value");
      assertThat(machine.run("etcdctl member list").lines()).hasSize(3);
    }
  }
}
