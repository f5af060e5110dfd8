package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.notify.WebhookServer;
import io.lodestone.backup.setup.RepairMove;
import io.lodestone.backup.status.MachineCheck;
import io.lodestone.backup.status.MachineFinding;
import io.lodestone.backup.status.MachineFinding.Kind;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.systemd.RepairUnit;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was set up on a machine is checked for as long as it is there. */
final class MachineProblemsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String UNIT = "/etc/systemd/system/lodestone-repair-etcd.service";
  private static final String DROP_IN = "/etc/systemd/system/etcd.service.d/lodestone-repair.conf";
  private static final String PROGRAM = "/opt/lodestone";
  private static final String PASSWORD = "/etc/lodestone/password";

  @TempDir Path folder;
  private Machine machine;

  @BeforeEach
  void installRepair() throws Exception {
    machine = new Machine(folder.resolve("root"), "host", Optional.empty());
    write(
        "/etc/systemd/system/etcd.service",
        "[Service]\nExecStart=/usr/bin/etcd --data-dir /data\n");
    for (String program : List.of("/bin/bash", "/usr/bin/systemctl")) {
      script(program, "");
    }
    script(PROGRAM, "echo >>" + folder.resolve("starts"));
    write(PASSWORD, "secret");
    writeSettings(
        "endpoints: [unused.invalid:2379], user: root, password-file: "
            + machine.resolve(PASSWORD));
    new RepairUnit(
            new AgentUnit(machine, Path.of(PROGRAM), Path.of(AgentUnit.SETTINGS)), "etcd.service")
        .install("prod");
  }

  private void writeSettings(String source) throws IOException {
    write(AgentUnit.SETTINGS, "clusters: {prod: {source: {" + source + "}, repository: /backup}}");
  }

  private void write(String path, String text) throws IOException {
    RootFiles.write(machine.resolve(path), text, RootFiles.PUBLIC);
  }

  private void script(String path, String body) throws IOException {
    RootFiles.write(machine.resolve(path), "#!/bin/sh\n" + body + "\n", "rwxr-xr-x");
  }

  private List<MachineFinding> check() throws InterruptedException {
    return new MachineCheck(machine).run();
  }

  private void assertBroken(String reason) throws InterruptedException {
    assertThat(check())
        .singleElement()
        .satisfies(
            found -> {
              assertThat(found.kind()).isEqualTo(Kind.REPAIR_BROKEN);
              assertThat(found.remark().text() + found.remark().hint()).contains(reason);
            });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {UNIT, UNIT + ".d/start-guard", DROP_IN, PROGRAM, AgentUnit.SETTINGS, PASSWORD})
  void reportsMissingFile(String file) throws Exception {
    assertThat(check()).isEmpty();
    Files.delete(machine.resolve(file));
    assertBroken(Path.of(file).getFileName().toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {UNIT, DROP_IN})
  void reportsMaskedFile(String file) throws Exception {
    Files.delete(machine.resolve(file));
    Files.createSymbolicLink(machine.resolve(file), Path.of("/dev/null"));
    assertBroken("masked");
  }

  @Test
  void reportsOverriddenDropIn() throws Exception {
    write("/etc/systemd/system/etcd.service.d/override.conf", "[Service]\nExecStartPre=\n");
    assertBroken("overridden");
  }

  @Test
  void reportsMissingKeyset() throws Exception {
    write(
        AgentUnit.SETTINGS,
        "clusters: {prod: {source: {endpoints: [unused.invalid:2379]}, repository: {address: /backup, keyset: "
            + folder.resolve("lost-keyset")
            + "}}}");
    assertBroken("lost-keyset");
  }

  @Test
  void reportsDamagedJournalThatWouldBlockRepair() throws Exception {
    write("/var/lib/lodestone-recover/repair-etcd.service.json", "{");
    assertBroken("repair-etcd.service.json");
  }

  @Test
  void acceptsRepairThatWasTurnedOff() throws Exception {
    Files.delete(machine.resolve(DROP_IN));
    // For a unit of an earlier build, the drop-in alone was the switch.
    write(UNIT, machine.text(UNIT).orElseThrow().replaceAll("X-Lodestone.*", ""));
    assertThat(check()).isEmpty();

    Files.delete(machine.resolve(UNIT));
    assertThat(check()).isEmpty();
  }

  @Test
  void recoveryLeavesRepairOffThatWasTurnedOffAsAdvised() throws Exception {
    KeptFile kept = new KeptFile(DROP_IN, "root", "root", 0644, Optional.of(""));
    assertThat(KeptRepair.isTurnedOff(machine, kept)).isFalse();

    Files.delete(machine.resolve(DROP_IN));
    Files.delete(machine.resolve(UNIT));

    assertThat(KeptRepair.isTurnedOff(machine, kept)).isTrue();
  }

  @Test
  void startsProgramAgainOnlyIfItHasChanged() throws Exception {
    MachineCheck check = new MachineCheck(machine);
    assertThat(check.run()).isEmpty();
    assertThat(check.run()).isEmpty();
    assertThat(Files.readAllLines(folder.resolve("starts"))).hasSize(1);

    script(PROGRAM, "echo no Java >&2; exit 1");
    assertThat(check.run()).singleElement().asString().contains("no Java");
  }

  @Test
  void reportsAgentThatIsDisabled() throws Exception {
    write(AgentUnit.PATH, "[Service]\nExecStart=/opt/lodestone backup agent\n");
    script(
        "/usr/bin/systemctl",
        "case $1 in is-active) echo active ;; is-enabled) echo disabled ;; esac");
    assertThat(check()).extracting(MachineFinding::kind).containsExactly(Kind.AGENT_CANNOT_RESTART);
  }

  @Test
  void reportsPausedRepairAndLearnerUntilMigrationEnds() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      writeSettings("endpoints: " + etcd.endpoints());
      RepairMove move =
          new RepairMove(machine, new InstallationFinder(machine).find(Optional.empty()));
      move.pause(etcd.endpoints());
      move.pause(etcd.endpoints());
      assertThat(check()).extracting(MachineFinding::kind).containsExactly(Kind.REPAIR_PAUSED);

      ProgramRunner.run(
          List.of(
              EtcdRelease.of("3.5").etcdctl().toString(),
              "--endpoints=" + etcd.endpoints().get(0),
              "member",
              "add",
              "new",
              "--learner",
              "--peer-urls=http://unused.invalid:2380"));
      assertThat(check())
          .allMatch(found -> found.cluster().equals(Optional.of("prod")))
          .extracting(MachineFinding::kind)
          .containsExactly(Kind.REPAIR_PAUSED, Kind.MIGRATION_LEARNER);

      move.pauseRecord().delete();
      assertThat(check()).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void waitingAgentReportsItsMachineAndTheEndOfEachProblem() throws Exception {
    try (WebhookServer server = new WebhookServer();
        EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      Path hook = Files.writeString(folder.resolve("hook"), server.url("hook"));
      String cluster =
          "clusters: {prod: {source: {endpoints: "
              + etcd.endpoints()
              + "}, repository: "
              + folder.resolve("repository");
      try (RunningDaemon writer = new RunningDaemon(folder, "writer", cluster + "}}")) {
        writer.awaitDurable("prod", 1);
        try (RunningDaemon agent =
            new RunningDaemon(
                folder, "waiting", machine, cluster + ", notify: {webhook-file: " + hook + "}}}")) {
          agent.awaitState("prod", "standby");
          breakAndMend(machine.resolve(UNIT), "repair_broken", agent, server.bodiesOf("hook"));
          breakAndMend(
              folder.resolve("waiting.yaml"),
              "agent_cannot_restart",
              agent,
              server.bodiesOf("hook"));
        }
      }
    }
  }

  private void breakAndMend(Path file, String kind, RunningDaemon agent, List<String> messages)
      throws Exception {
    String series = "lodestone_agent_machine_finding{cluster=\"prod\",kind=\"" + kind + "\"}";
    messages.clear();
    Files.move(file, folder.resolve("away"));
    await().atMost(TIMEOUT).until(() -> !messages.isEmpty());
    assertThat(agent.metric(series)).hasValue(1);

    Files.move(folder.resolve("away"), file);
    await().atMost(TIMEOUT).until(() -> messages.size() == 2);
    assertThat(agent.metric(series)).hasValue(0);
    assertThat(messages.get(0)).contains("broken", kind, file.getFileName().toString());
    assertThat(messages.get(1)).contains("healed", kind);
  }
}
