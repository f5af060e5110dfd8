package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.e2e.lab.KeptFileRemovals;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A machine with a real systemd loses all that its installer made, except the programs. */
@NullMarked
@Tag("slow")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class RecoverInstallationTest {
  private static final String UNITS = "/etc/systemd/system/";
  private static final String WANTED = "\n[Install]\nWantedBy=multi-user.target\n";

  @TempDir Path folder;

  @Test
  void bringsBackUserEnabledUnitsAndRepairButNoRevertedDropIn() throws Exception {
    try (SystemdMachine machine = new SystemdMachine(folder.resolve("machine"), "host")) {
      install(machine);
      String backup = folder.resolve("backup").toString();
      machine.run(
          "mkdir %1$setcd.service.d; printf '[Service]\\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\\n' >%1$setcd.service.d/override.conf"
              .formatted(UNITS));
      assertThat(machine.run("launcher init " + backup + " --etcd-binary=none --service"))
          .contains("have force-new-cluster", "recovery: incomplete");
      assertThat(machine.run("systemctl revert etcd && launcher init --auto-repair"))
          .contains("recovery: ready; a bare machine first needs /usr/local/bin/etcd");
      String member =
          "systemctl show etcd -p MainPID -p NeedDaemonReload; grep -slx etcd /proc/*/comm || true";
      String before = machine.run(member);
      assertThat(machine.run("launcher status")).contains("recovery: ready");
      assertThat(machine.run(member)).isEqualTo(before);
      // Other tests share this folder, and have such a directory for a moment.
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(machine.run("ls /dev/shm")).doesNotContain("readiness-"));
      KeptFileRemovals.verify(machine::run);
      // Files come back as of the point, so that must lie after the revert.
      machine.run("etcdctl put marker reverted");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  assertThat(machine.run("launcher backup get marker || true"))
                      .contains("reverted"));

      machine.run(
          """
          set -e
          systemctl disable --now lodestone-agent etcd etcd-defrag
          cp /etc/lodestone/default.keyset.json /run/keyset.json
          rm -r /etc/lodestone /var/lib/lodestone* /var/lib/keys /etc/systemd/system/etcd* /etc/systemd/system/lodestone*
          sed -i /^keys:/d /etc/passwd /etc/group
          systemctl daemon-reload""");
      String output =
          machine.run("launcher recover --yes --keyset /run/keyset.json --repository " + backup);

      assertThat(output)
          .containsPattern("create +the system user keys")
          .containsPattern("add +the unit " + UNITS + "etcd.service")
          .containsPattern("add +the drop-in .*lodestone-repair.conf")
          .contains("host: installed automatic repair", "the agent has backed up")
          .doesNotContain("override.conf", "hardware address");
      assertThat(machine.run("systemctl is-enabled etcd etcd-defrag").lines())
          .containsExactly("enabled", "enabled");
      machine.run("systemctl stop etcd && rm -r /var/lib/keys/member && systemctl start etcd");
      assertThat(machine.run("etcdctl get precious")).contains("42");
    }
  }

  private static void install(SystemdMachine machine) throws Exception {
    machine.unit(
        "etcd",
        "Type=notify\nUser=keys\nExecStart=/usr/local/bin/etcd --name host --data-dir /var/lib/keys"
            + WANTED);
    machine.unit("etcd-defrag", "Type=oneshot\nExecStart=/usr/local/bin/etcdctl defrag" + WANTED);
    machine.program(
        "etcdctl", "exec " + EtcdRelease.of("3.5").etcdctl() + " --command-timeout=60s \"$@\"");
    machine.program(
        "launcher",
        "JAVA_OPTS='-XX:TieredStopAtLevel=1 -Dlodestone.launcher=/usr/local/bin/launcher' exec lodestone \"$@\"");
    machine.boot("--net");
    machine.run(
        """
        set -e
        mount -t tmpfs log /var/log # useradd writes there
        echo keys:x:64010:64010::/:/bin/false >>/etc/passwd
        echo keys:x:64010: >>/etc/group
        install -d -o keys -m 700 /var/lib/keys
        systemctl enable etcd etcd-defrag
        systemctl start etcd
        etcdctl put precious 42""");
  }
}
