package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** What a recovery with default options does to the writes and the backup of a real agent. */
@Tag("slow")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
final class RecoverOutcomeTest {
  private static final String LODESTONE =
      "JAVA_OPTS='-XX:TieredStopAtLevel=1 -Dlodestone.launcher=/usr/local/bin/lodestone' lodestone ";
  private static final String ETCDCTL = EtcdRelease.of("3.5").etcdctl() + " ";
  private static final String LOSE_DATA = "systemctl stop etcd && rm -r /var/lib/etcd/member";

  @TempDir Path folder;
  private SystemdMachine machine;

  @BeforeEach
  void backUp() throws Exception {
    machine = new SystemdMachine(folder.resolve("original"), "host");
    machine.unit("etcd", "Type=notify\nExecStart=/usr/local/bin/etcd --data-dir /var/lib/etcd\n");
    machine.boot("--net");
    machine.run("systemctl start etcd && " + ETCDCTL + "put owner production");
    machine.run(LODESTONE + "init " + folder.resolve("backup") + " --service --etcd-binary=none");
  }

  @AfterEach
  void stop() throws IOException {
    machine.close();
  }

  private static String run(SystemdMachine on, String arguments, int exitCode) throws Exception {
    return on.run(LODESTONE + arguments + " 2>&1; test $? = " + exitCode);
  }

  private void awaitBackupOf(String key) throws Exception {
    machine.run(ETCDCTL + "put " + key + " written");
    await()
        .atMost(SystemdMachine.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(IOException.class)
        .until(() -> run(machine, "backup get " + key, 0).contains("written"));
  }

  @Test
  @Tag("ci")
  void startsEnabledAgentAndFailsWithoutOne() throws Exception {
    machine.run("systemctl disable --now lodestone-agent && " + LOSE_DATA);

    String said = run(machine, "recover --yes --output json", 3);
    assertThat(said).contains("\"backup\" : \"no-agent\"", "\"shortfalls\" : [ {", "NOT BACKED UP");
    assertThat(said.lines()).last().asString().startsWith("hint:").contains("lodestone init");

    machine.run("systemctl enable lodestone-agent");
    assertThat(run(machine, "recover --yes --output json", 0))
        .contains("\"backup\" : \"resumed\"", "\"shortfalls\" : [ ]");
    awaitBackupOf("last");
  }

  @Test
  void namesNodeThatJoinedAfterPointUntilItRegistersAgain() throws Exception {
    String nodes = "/registry/minions/";
    machine.run(ETCDCTL + "put " + nodes + "early written"); // This is revision 3.
    awaitBackupOf(nodes + "late");
    String recover = "recover --yes --replace-running --at 3";

    assertThat(run(machine, recover, 3))
        .containsPattern("(?m)joined after this point: late$")
        .contains("systemctl restart kubelet");

    machine.run(ETCDCTL + "del " + nodes + "early");
    awaitBackupOf(nodes + "late");
    assertThat(run(machine, recover, 0)).doesNotContain("kubelet");
  }

  @Test
  void takesBackupOfLivingOriginalIfThatIsAccepted() throws Exception {
    try (SystemdMachine copy = bareMachine()) {
      assertThat(run(copy, recoverOnBareMachine() + " --accept backup-takeover", 0))
          .contains("started the backup agent");
    }
    assertThat(folder.resolve("backup/successions")).isNotEmptyDirectory();
  }

  @Test
  void doesNotMistakeRollbackForCopy() throws Exception {
    assertThat(run(machine, "recover --yes --replace-running", 0))
        .doesNotContain("checking whether");
    assertThat(folder.resolve("backup/successions")).isNotEmptyDirectory();
  }

  private SystemdMachine bareMachine() throws IOException {
    SystemdMachine bare = new SystemdMachine(folder.resolve("copy"), "host");
    Files.createDirectories(bare.path("/etc/systemd/system"));
    bare.boot("--net");
    return bare;
  }

  private String recoverOnBareMachine() throws Exception {
    Path keyset = folder.resolve("keyset.json");
    machine.run("cp /etc/lodestone/default.keyset.json " + keyset);
    return "recover --yes --repository " + folder.resolve("backup") + " --keyset " + keyset;
  }

  @Test
  void keepsWritesThatOnlyTheMemberHas() throws Exception {
    machine.run(
        "systemctl stop lodestone-agent && " + ETCDCTL + "put order paid && systemctl stop etcd");

    assertThat(run(machine, "recover --yes", 1))
        .contains("--from-survivor", "lodestone recover --yes --accept lost-writes");
    assertThat(machine.run("ls /var/lib/etcd")).isEqualToIgnoringNewLines("member");

    run(machine, "recover --yes --from-survivor", 0);
    assertThat(machine.run(ETCDCTL + "get order")).contains("paid");
  }

  @Test
  void leavesBackupOfLivingOriginalAlone() throws Exception {
    String recover = recoverOnBareMachine();
    try (SystemdMachine copy = bareMachine()) {
      assertThat(run(copy, recover, 3)).contains("is a copy", "--accept backup-takeover");
      assertThat(copy.run(ETCDCTL + "get owner")).contains("production");
      copy.run("! systemctl is-active lodestone-agent && ! systemctl is-enabled lodestone-agent");
      // A repeated command finds the recovery finished, and must not start the agent either.
      assertThat(run(copy, recover, 3)).contains("is a copy");
    }
    assertThat(folder.resolve("backup/successions")).doesNotExist();

    // The agent has confirmed the cluster a moment ago, but this loss is real.
    machine.run(LOSE_DATA);
    assertThat(run(machine, "recover --yes --output json", 0)).contains("\"backup\" : \"resumed\"");
    assertThat(folder.resolve("backup/successions")).isNotEmptyDirectory();
  }
}
