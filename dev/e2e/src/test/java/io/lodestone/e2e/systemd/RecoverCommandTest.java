package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.cli.Cli;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three members of stock etcd, each under the systemd of a machine of its own. {@code
 * -Dlodestone.recover.kills=20} kills more recoveries, and adds the slower ways to recover.
 */
@Tag("slow")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
final class RecoverCommandTest {
  private static final Logger LOG = LoggerFactory.getLogger(RecoverCommandTest.class);
  private static final int KILLS = Integer.getInteger("lodestone.recover.kills", 1);
  private static final int KEYS = 30;
  private static final String BEFORE_DELETION = "before the last mass deletion";

  @TempDir Path folder;

  private final List<SystemdMachine> machines = new ArrayList<>();
  private final List<Integer> ports = FreePorts.take(9);

  @BeforeEach
  void loseKeys() throws Exception {
    Path key = SystemdMachine.newKey(folder);
    StringBuilder config = new StringBuilder();
    for (int i = 0; i < 3; i++) {
      SystemdMachine machine = new SystemdMachine(folder.resolve("host" + i), "host" + i);
      machines.add(machine);
      installEtcd(machine, i);
      machine.serveSsh(ports.get(6 + i), key);
      config.append("Host host%s\nPort %s\n".formatted(i, ports.get(6 + i)));
      machine.boot();
      machine.run("install -d -o etcd -m 700 /var/lib/etcd && systemctl start --no-block etcd ssh");
    }
    config.append(SystemdMachine.sshSettings(key));
    Files.writeString(folder.resolve("ssh_config"), config);
    awaitKeys(0);
    try (EtcdConnection etcd = connect(0)) {
      for (int i = 0; i < KEYS; i++) {
        etcd.write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("/app/" + i)).build());
      }
    }
    backUp();
    ProgramRunner.run(
        List.of(
            EtcdRelease.of("3.5").etcdctl().toString(),
            "--endpoints=" + endpoint(0),
            "del",
            "--prefix",
            "/app/"));
    backUp();
  }

  /** As Debian's package does it. */
  private void installEtcd(SystemdMachine machine, int index) throws IOException {
    machine.unit(
        "etcd",
        """
        Environment=DAEMON_ARGS=
        Environment=ETCD_NAME=%H
        Environment=ETCD_DATA_DIR=/var/lib/etcd/default
        EnvironmentFile=-/etc/default/%p
        Type=notify
        User=etcd
        ExecStart=/usr/local/bin/etcd $DAEMON_ARGS
        Restart=on-abnormal
        """);
    machine.write(
        "/etc/default/etcd",
        """
        ETCD_LISTEN_PEER_URLS="%1$s"
        ETCD_INITIAL_ADVERTISE_PEER_URLS="%1$s"
        ETCD_LISTEN_CLIENT_URLS="http://%2$s"
        ETCD_ADVERTISE_CLIENT_URLS="http://%2$s"
        ETCD_INITIAL_CLUSTER="host0=%3$s,host1=%4$s,host2=%5$s"
        """
            .formatted(peerUrl(index), endpoint(index), peerUrl(0), peerUrl(1), peerUrl(2)));
  }

  @AfterEach
  void stopMachines() throws IOException {
    for (SystemdMachine machine : machines) {
      machine.close();
    }
  }

  private String peerUrl(int index) {
    return "http://127.0.0.1:" + ports.get(index);
  }

  private String endpoint(int index) {
    return "127.0.0.1:" + ports.get(3 + index);
  }

  private EtcdConnection connect(int index) {
    return EtcdConnection.open(ClientOptions.of(endpoint(index)));
  }

  private String repository() {
    return "--repository=" + folder.resolve("backup");
  }

  private void backUp() {
    Cli.run("backup", "run", "--until-caught-up", "--endpoints=" + endpoint(0), repository())
        .succeeded();
  }

  private void awaitKeys(int count) {
    KeyRange all = KeyRange.all();
    RangeRequest request =
        RangeRequest.newBuilder().setKey(all.start()).setRangeEnd(all.end()).build();
    for (int i = 0; i < machines.size(); i++) {
      try (EtcdConnection etcd = connect(i)) {
        await()
            .atMost(SystemdMachine.TIMEOUT)
            .ignoreExceptionsInstanceOf(LodestoneException.class)
            .until(
                () -> etcd.read(KVGrpc.getRangeMethod(), request).getCount(),
                found -> found == count);
      }
    }
  }

  private String[] onAllHosts(String... more) {
    String ssh =
        SystemdMachine.ssh("bin", "ssh").orElseThrow() + " -F " + folder.resolve("ssh_config");
    return Stream.concat(
            Stream.of("recover", "--hosts=host0,host1,host2", "--ssh=" + ssh, "--yes"),
            Stream.of(more))
        .toArray(String[]::new);
  }

  @CanIgnoreReturnValue
  private static Cli.Outcome recoverWithoutAgent(String[] command) {
    Cli.Outcome outcome = Cli.run(command);
    SystemdMachine.requireOnlyAgentMissing(outcome.err());
    return outcome;
  }

  @Test
  @Tag("ci")
  void oneCommandRecoversAllHostsWheneverItIsKilledAndIsUndone() throws Exception {
    long seed = Long.getLong("lodestone.recover.seed", System.nanoTime());
    Random random = new Random(seed);
    String[] command =
        onAllHosts(repository(), "--at", BEFORE_DELETION, "--replace-running", "--output=json");
    long revision = KEYS + 2;
    for (int round = 0; round < KILLS; round++) {
      String step = killAtRandom(command, folder.resolve(round + ".log"), random);
      LOG.warn("seed {}, round {}: killed after '{}'", seed, round, step);
      if (round % 3 != 2) {
        JsonNode report = recoverWithoutAgent(command).json();
        assertThat(report.path("restoredRevision").asLong()).isEqualTo(KEYS + 1);
        assertThat(report.path("members").findValuesAsText("proved"))
            .containsExactly("true", "true", "true");
        awaitKeys(KEYS);
      }
      JsonNode undone = Cli.run(onAllHosts("--undo", "--output=json")).succeeded().json();
      assertThat(undone.path("revisionFalls").asBoolean()).isFalse();
      assertThat(undone.has("continuesAt") || round % 3 == 2).isTrue();
      awaitKeys(0);
      revision = undone.path("continuesAt").asLong(revision);
      try (EtcdConnection etcd = connect(0)) {
        assertThat(etcd.revision()).isEqualTo(revision);
      }
    }
  }

  @Test
  void undoesOneMachineAtATimeFromTheBackupOfTheOldData() throws Exception {
    recoverWithoutAgent(onAllHosts(repository(), "--at", BEFORE_DELETION, "--replace-running"));
    backUp();
    String undo = "lodestone recover --undo --yes " + repository();

    try (ChildProcess first =
        ChildProcess.start(machines.get(0).within(undo), Map.of(), folder.resolve("first.log"))) {
      await()
          .atMost(SystemdMachine.TIMEOUT)
          .until(() -> first.output().contains("waiting for a quorum") || !first.isAlive());
      for (SystemdMachine other : machines.subList(1, 3)) {
        assertThat(other.recoverWithoutAgent(undo))
            .contains("started by another machine", "continues at 4000000000")
            .containsPattern("PROVED.*\\n\\S+ +\\S+ +yes ");
      }
      assertThat(first.waitFor(SystemdMachine.TIMEOUT.toSeconds())).isEqualTo(3);
      SystemdMachine.requireOnlyAgentMissing(first.output());
    }

    awaitKeys(0);
    backUp();
    assertThat(Cli.run("restore", "plan", repository(), "--output=json").succeeded().out())
        .contains("4000000000");
  }

  @Test
  void namesMachinesThatAreLeft() throws Exception {
    machines.get(2).run("systemctl stop ssh");

    assertThat(Cli.run(onAllHosts(repository())).err())
        .contains("cannot connect to host2", "--hosts host0,host1");
  }

  /** Kills the command and its helpers on the hosts shortly after one of its steps began. */
  private String killAtRandom(String[] command, Path log, Random random) throws Exception {
    List<String> steps =
        List.of(
            "restoring", "stopping", "swapping", "starting", "waiting", "verifying", "finishing");
    String step = "host" + random.nextInt(3) + ": " + steps.get(random.nextInt(steps.size()));
    try (ChildProcess killed = Cli.start(log, command)) {
      await()
          .atMost(SystemdMachine.TIMEOUT)
          .pollInterval(Duration.ofMillis(5))
          .until(() -> killed.output().contains(step) || !killed.isAlive());
      boolean unused = killed.endsWithin(Duration.ofMillis(random.nextInt(200)));
      killed.kill();
      assertThat(killed.output()).contains(step);
    }
    for (SystemdMachine machine : machines) {
      machine.run("systemctl kill --signal=KILL ssh; systemctl restart ssh");
    }
    return step;
  }

  @Test
  @EnabledIfSystemProperty(named = "lodestone.recover.kills", matches = ".*")
  void theLastMemberIsTheSourceIfThereIsNoBackup() throws Exception {
    try (EtcdConnection etcd = connect(1)) {
      etcd.write(
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("in no backup")).build());
    }
    assertThat(Cli.run(onAllHosts()).err()).contains("has a quorum");
    for (int lost : List.of(0, 2)) {
      machines
          .get(lost)
          .run("systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -r /var/lib/etcd");
    }
    try (EtcdConnection etcd = connect(1)) {
      await()
          .atMost(SystemdMachine.TIMEOUT)
          .until(() -> etcd.status(etcd.endpoints().get(0)).getLeader() == 0);
    }
    assertThat(Cli.run(onAllHosts()).succeeded().err()).contains("the surviving member on host1");
    awaitKeys(1);
  }

  @Test
  @EnabledIfSystemProperty(named = "lodestone.recover.kills", matches = ".*")
  void machinesThatAreRecoveredOneByOneGetThePointThatAPersonChoseOnTheFirst() throws Exception {
    String recover = "lodestone recover --replace-running " + repository();
    assertThatThrownBy(() -> machines.get(0).run(recover))
        .hasMessageContaining("the plan was not confirmed");
    String asked = "printf '2\\nyes\\n' | JAVA_OPTS=-Dlodestone.terminal=true " + recover;
    try (ChildProcess first =
        ChildProcess.start(machines.get(0).within(asked), Map.of(), folder.resolve("first.log"))) {
      await()
          .atMost(SystemdMachine.TIMEOUT)
          .until(() -> first.output().contains("waiting for a quorum") || !first.isAlive());
      LOG.warn(first.output());
      assertThat(first.output())
          .contains("before " + KEYS + " keys that begin with /app/ were deleted");
      for (SystemdMachine other : machines.subList(1, 3)) {
        assertThat(other.recoverWithoutAgent(recover + " --yes"))
            .contains("started by another machine");
      }
      assertThat(first.waitFor(SystemdMachine.TIMEOUT.toSeconds())).isEqualTo(3);
      SystemdMachine.requireOnlyAgentMissing(first.output());
    }
    awaitKeys(KEYS);
    backUp();
    assertThat(Cli.run("backup", "get", "/app/1", repository()).succeeded().errBesidesLag())
        .isEmpty();
  }
}
