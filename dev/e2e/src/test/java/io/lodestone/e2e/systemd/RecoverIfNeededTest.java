package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stock etcd under a real systemd, as the user etcd and on a volume of its own, with automatic
 * repair.
 */
@Tag("slow")
@Tag("ci")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RecoverIfNeededTest {
  private static final String INIT =
      "JAVA_OPTS='-XX:TieredStopAtLevel=1 -Dlodestone.launcher=/usr/local/bin/lodestone' lodestone init --etcd-binary=none ";
  private static final String DATA = "/var/lib/volume/m1";
  private static final String DB = DATA + "/member/snap/db";
  private static final String CORRUPT = "dd if=/dev/zero bs=8k count=1 conv=notrunc of=" + DB;
  private static final String LOG = "/var/lib/repair.log";

  @TempDir Path folder;
  private SystemdMachine machine;

  /** The machine has a network of its own, in which member N listens on 127.0.0.N. */
  private void boot(int members, String moreOfUnit) throws Exception {
    machine = new SystemdMachine(folder, "host");
    String all =
        IntStream.rangeClosed(1, members)
            .mapToObj(n -> "m" + n + "=http://127.0.0." + n + ":2380")
            .collect(Collectors.joining(","));
    for (int n = 1; n <= members; n++) {
      machine.unit(
          "etcd" + n,
          ("Type=notify\nUser=etcd\nExecStart=/usr/local/bin/etcd --name m# --data-dir /var/lib/volume/m# --snapshot-count 5"
                  + " --listen-client-urls http://127.0.0.#:2379 --advertise-client-urls http://127.0.0.#:2379"
                  + " --listen-peer-urls http://127.0.0.#:2380 --initial-advertise-peer-urls http://127.0.0.#:2380"
                  + " --initial-cluster "
                  + all
                  + "\n"
                  + moreOfUnit)
              .replace("#", "" + n));
    }
    machine.write(
        "/etc/systemd/system/lodestone-repair-etcd1.service.d/test.conf",
        "[Service]\nStandardOutput=append:"
            + LOG
            + "\nEnvironment=JAVA_OPTS=-XX:TieredStopAtLevel=1\n");
    machine.unit(
        "agent",
        "ExecStart=/usr/local/bin/lodestone backup agent --config /etc/lodestone/agent.yaml\n");
    machine.program("tell", "cat >>/var/lib/told");
    machine.program(
        "etcdctl", "exec " + EtcdRelease.of("3.5").etcdctl() + " --command-timeout=30s \"$@\"");
    machine.boot("--net");
    machine.run(
        "cd /var/lib; mkdir disk volume backup; mount -t tmpfs -o size="
            + (300 + 150 * members)
            + "m disk disk && mount --bind disk volume");
  }

  private void setUpOneMember() throws Exception {
    boot(1, "");
    machine.run(
        "systemctl start etcd1 && for i in $(seq 30); do etcdctl put early$i $(seq -s, 200); done");
    assertThat(
            machine.run(
                INIT + "/var/lib/backup --auto-repair --notify-command /usr/local/bin/tell"))
        .contains("installed lodestone-repair-etcd1");
    machine.run("etcdctl put late 1");
  }

  @AfterEach
  void shutDown() throws IOException {
    machine.close();
  }

  /** Stops the member, runs the line, and returns what the check of the next start has printed. */
  private String startAfter(String line) throws Exception {
    return attemptStart(line, "systemctl start etcd1");
  }

  private String failToStartAfter(String line) throws Exception {
    return attemptStart(line, "! systemctl start etcd1 && systemctl stop etcd1");
  }

  private String attemptStart(String line, String start) throws Exception {
    machine.run("set -e; systemctl stop etcd1 lodestone-repair-etcd1; : >" + LOG + "; " + line);
    return machine.run(start + "; code=$?; cat " + LOG + "; exit $code");
  }

  private void awaitActive() {
    await()
        .atMost(SystemdMachine.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(IOException.class)
        .until(() -> machine.run("systemctl is-active etcd1").startsWith("active"));
  }

  private List<String> keys() throws Exception {
    return machine
        .run("etcdctl get '' --prefix --keys-only")
        .lines()
        .filter(line -> !line.isEmpty())
        .toList();
  }

  @Test
  void repairsOnlyMemberAndReportsIt() throws Exception {
    setUpOneMember();
    assertThat(startAfter("mv /var/lib/backup /var/lib/away")).contains("passed the full check");

    // The quick check misses these pages. etcd panics on them, and systemd starts it again.
    assertThat(
            attemptStart(
                "mv /var/lib/away /var/lib/backup; for at in $(grep -abo early15 "
                    + DB
                    + " | cut -d: -f1); do dd if=/dev/zero bs=4k count=1 seek=$((at / 4096)) conv=notrunc of="
                    + DB
                    + "; done",
                "! systemctl start etcd1"))
        .contains("passed the quick check");
    awaitActive();
    assertThat(keys()).hasSize(31);
    assertThat(machine.run("cat /var/lib/told"))
        .contains("\"kind\":\"repair\"", "the salvaged files", "No write was lost");
    machine.run(
        "ls "
            + DATA
            + "/lodestone-recover-auto-*/old/member/snap/db && lodestone backup snapshot && etcdctl put lost 1");

    assertThat(failToStartAfter("rm -r " + DATA + "; mv /var/lib/backup /var/lib/away"))
        .contains("the backup cannot be used");
    assertThat(startAfter("[ ! -e " + DATA + " ]; mv /var/lib/away /var/lib/backup"))
        .contains("continues at 4000000000");
    assertThat(keys()).hasSize(31);
    assertThat(machine.run("lodestone status"))
        .contains("No write was lost", "Any later writes were lost");

    assertThat(
            attemptStart(
                ":",
                "lodestone recover --undo --yes && ! systemctl start etcd1 && ! systemctl start etcd1"))
        .contains("an undo has put");
    machine.recoverWithoutAgent("lodestone recover --yes");
    assertThat(keys()).hasSize(31);
  }

  @Test
  void raisesNoFalseAlarm() throws Exception {
    setUpOneMember();
    assertThat(failToStartAfter("umount /var/lib/volume")).contains("mount the volume");
    assertThat(machine.run("ls -A /var/lib/volume; mount --bind /var/lib/disk /var/lib/volume"))
        .isEmpty();

    assertThat(failToStartAfter("chown -R root " + DATA)).contains("passed the full check");
    machine.run("chown -R etcd " + DATA + " && cp " + DB + " /var/lib/db");

    // The check could read neither the log nor the database of this release.
    String wal = DATA + "/member/wal/0000000000000001-0000000000001000.wal";
    assertThat(
            failToStartAfter(
                "LC_ALL=C sed 's/clusterVersion3.5/clusterVersion3.9/g' /var/lib/db >"
                    + DB
                    + "; seq 999 >"
                    + wal))
        .contains("written by etcd 3.9");
    String putBack = "cat /var/lib/db >" + DB + "; rm -f " + wal + "* /var/lib/volume/ballast";

    String fill =
        "; mount -t tmpfs -o size=4k full /var/lib/lodestone-recover; for disk in volume lodestone-recover; do ! cat /dev/zero >/var/lib/$disk/ballast; done";
    assertThat(attemptStart(putBack + fill, "systemctl start etcd1; systemctl stop etcd1"))
        .contains("passed the full check", "cannot use the journal");
    assertThat(
            failToStartAfter(
                "umount /var/lib/lodestone-recover; cp " + DB + " /var/lib/db; " + CORRUPT))
        .contains("make room");

    assertThat(startAfter(putBack)).contains("passed the");
    assertThat(keys()).hasSize(31);
    assertThat(machine.run("ls " + DATA).lines()).containsExactly("member");

    assertThat(startAfter("rm -r " + DATA + "/member; touch " + DATA + "/lodestone-start-empty"))
        .contains("start-empty");
    assertThat(startAfter(":")).contains("passed the");
    assertThat(keys()).isEmpty();
    assertThat(machine.run("cat /var/lib/told"))
        .contains("It was not repaired", "mount the volume", "make room")
        .doesNotContain("was repaired");
  }

  @Test
  void startsOnDataButNeverEmptyIfCheckCannotRun() throws Exception {
    setUpOneMember();
    String variables = "/etc/lodestone/agent.env";
    assertThat(startAfter("echo JAVA_OPTS=-Xmx1gb >>" + variables)).contains("starts unchecked");
    assertThat(keys()).hasSize(31);
    assertThat(quietStatus()).contains("installed but broken", "-Xmx1gb");

    String program = "/usr/local/bin/lodestone";
    assertThat(
            startAfter("sed -i /Xmx1gb/d " + variables + "; mv " + program + " /var/lib/program"))
        .contains("starts unchecked");
    assertThat(failToStartAfter("mv " + DATA + " /var/lib/volume/away")).contains("must not start");

    assertThat(
            failToStartAfter(
                "[ ! -e "
                    + DATA
                    + " ]; mv /var/lib/volume/away "
                    + DATA
                    + "; mv /var/lib/program "
                    + program
                    + "; mv /var/lib/backup /var/lib/away; "
                    + CORRUPT))
        .contains("the backup cannot be used");
    assertThat(machine.run("mv /var/lib/away /var/lib/backup; cat /var/lib/told; lodestone status"))
        .contains("It was not repaired")
        .doesNotContain("installed but broken");
  }

  /** Without an agent, the backup soon counts as stopped, so only this machine's part is kept. */
  private String quietStatus() throws Exception {
    return machine.run(
        "lodestone status --quiet >/var/lib/status; echo exit $?; sed -n '/^this machine/,$p' /var/lib/status");
  }

  @Test
  void quietStatusFailsWhileRepairCannotStart() throws Exception {
    setUpOneMember();
    machine.run("systemctl start agent");
    assertThat(quietStatus().strip()).isEqualTo("exit 0");

    String units = "/etc/systemd/system/";
    for (String file :
        List.of("lodestone-repair-etcd1.service", "etcd1.service.d/lodestone-repair.conf")) {
      machine.run("mv " + units + file + " /var/lib/away");
      assertThat(quietStatus()).contains("exit 3", "problem: automatic repair of etcd1", file);
      machine.run("mv /var/lib/away " + units + file);
    }

    machine.run(
        "cd "
            + units
            + "; rm lodestone-repair-etcd1.service etcd1.service.d/lodestone-repair.conf");
    assertThat(quietStatus().strip()).isEqualTo("exit 0");
  }

  @Test
  void agentDeliversReportThatRepairCouldNot() throws Exception {
    boot(3, "");
    machine.run("systemctl start etcd1 etcd2 etcd3 && etcdctl put key 1");
    machine.run(
        INIT
            + "/var/lib/backup --installation etcd1 --auto-repair --notify-command /usr/local/bin/tell");
    assertThat(startAfter("cd /var/lib; mv backup away; rm -f told; mkdir told; " + CORRUPT))
        .contains("has rejoined", "cannot record the repair");
    String unsent = "ls /var/lib/lodestone-recover/unsent-*";
    assertThat(machine.run(unsent)).contains(".command", ".repository");

    machine.run("cd /var/lib; mv -T away backup && rmdir told && systemctl start agent");

    await()
        .atMost(SystemdMachine.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> machine.run(unsent).isBlank());
    assertThat(machine.run("cat /var/lib/told")).containsOnlyOnce("has rejoined");
    assertThat(machine.run("lodestone status")).contains("has rejoined");
  }

  @Test
  void startsNewClusterFromOwnExecStartPre() throws Exception {
    boot(
        1,
        "ExecStartPre=+/usr/local/bin/lodestone recover --if-needed --installation %n --repository /var/lib/backup\n");
    assertThat(machine.run("systemctl start etcd1 && etcdctl put key 1 && cat /var/lib/etcd1.log"))
        .contains("first-start");
  }

  @Test
  void keepsLostMemberListedIfItsProgramCannotJoin() throws Exception {
    boot(3, "");
    machine.run("systemctl start etcd1 etcd2 etcd3 && etcdctl put key 1");
    machine.run(INIT + "/var/lib/backup --auto-repair --installation etcd1");
    String listMembers = "etcdctl --endpoints 127.0.0.2:2379 member list";
    String members = machine.run(listMembers);

    assertThat(
            failToStartAfter(
                "rm -r %s; cp --remove-destination %s /usr/local/bin/etcd"
                    .formatted(DATA, EtcdRelease.of("3.4").etcd())))
        .contains("host has etcd 3.4.", "cannot join members of");
    assertThat(machine.run(listMembers)).isEqualTo(members);
  }

  @Test
  void rejoinsOncePartitionHealsAndRefusesLostQuorum() throws Exception {
    boot(3, "");
    machine.run(
        "systemctl start etcd1 etcd2 etcd3 && etcdctl user add root:secret && etcdctl user grant-role root root && etcdctl auth enable");
    machine.run(
        "echo secret >/var/lib/password; "
            + INIT
            + "/var/lib/backup --installation etcd1 --user root --password-file /var/lib/password");
    assertThat(machine.run(INIT + "--auto-repair --installation etcd1")).contains("as it is");
    String etcdctl = "etcdctl --user root:secret ";

    // Root, who runs the check, reaches no other member, while those reach each other.
    String rule = " pref 1 uidrange 0-0 to 127.0.0.2/31 unreachable";
    machine.run("ip rule add pref 2 table local && ip rule del pref 0 && ip rule add" + rule);
    assertThat(startAfter(":")).contains("passed the");
    machine.run(etcdctl + "put late written");
    assertThat(attemptStart(CORRUPT, "! systemctl start etcd1"))
        .contains("none that can be reached");
    assertThat(machine.run("ls " + DATA + "; ip rule del" + rule).lines())
        .containsExactly("member");
    awaitActive();
    assertThat(machine.run("systemctl stop etcd3; " + etcdctl + "get late")).contains("written");
    assertThat(machine.run("lodestone status")).contains("has rejoined");

    assertThat(
            failToStartAfter(
                "rm -r "
                    + DATA
                    + " /var/lib/volume/m3; ! "
                    + etcdctl
                    + "--endpoints 127.0.0.2:2379 --command-timeout=5s get late"))
        .contains("hint:", "lodestone recover");
    assertThat(machine.run("ls /var/lib/volume").lines()).containsExactly("m2");
  }
}
