package io.lodestone.restore.machine.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.find.PlatformsTest;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.units.AgentUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnitObservationTest {
  private static final String UNIT = "/etc/systemd/system/etcd.service";
  private static final String RECORD = InstallationRecord.pathOf("etcd.service");

  @TempDir Path root;
  private FolderMachine host;

  @BeforeEach
  void install() throws IOException {
    host = new FolderMachine(root);
    PlatformsTest.installWrapper(host);
  }

  private MemberDescription describe() throws Exception {
    return new InstallationFinder(host.machine).describe(Optional.empty());
  }

  private void recordAndStop() throws Exception {
    InstallationRecords.save(host.machine, describe(), "1f");
    host.endProcesses();
  }

  @Test
  void recordsOnlyStartFilesAndOwnVariablesPrivately() throws Exception {
    recordAndStop();
    assertThat(describe().startFiles())
        .containsExactly("/etc/etcd.env", UNIT, "/opt/db/start", "/opt/db/variables");
    assertThat(host.machine.resolve(RECORD))
        .content()
        .contains("ETCD_DATA_DIR")
        .doesNotContain("secret");
    assertThat(Files.getPosixFilePermissions(host.machine.resolve(RECORD)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void readsStoredRecordOfVersion1() throws Exception {
    host.endProcesses();
    host.write(
        RECORD, Files.readString(Path.of("src/test/resources/stored/installation-record-1.json")));
    assertThat(describe().installation().dataDirectory()).isEqualTo("/srv/data");
    assertThat(describe().installation().user()).contains("etcd");
  }

  @Test
  void refusesRecordAfterScriptChangedUntilEtcdRestarts() throws Exception {
    recordAndStop();
    host.write("/opt/db/variables", "export ETCD_DATA_DIR=/moved\n");
    assertThatThrownBy(this::describe).hasMessageContaining("/opt/db/variables changed");

    host.listProcess("/bin/sh", Instant.now(), "/opt/db/etcd", "ETCD_DATA_DIR=/moved");
    assertThat(describe().installation().dataDirectory()).isEqualTo("/moved");
  }

  @Test
  void refusesProcessOlderThanItsScriptButIgnoresInitialClusterState() throws Exception {
    host.listProcess(
        "/bin/sh",
        Instant.now().minusSeconds(600),
        "/opt/db/etcd",
        "ETCD_INITIAL_CLUSTER_STATE=existing");
    assertThatThrownBy(this::describe)
        .hasMessageContaining("/opt/db/start")
        .hasMessageNotContaining("/etc/etcd.env");
  }

  @Test
  void noticesVariableRemovedFromEnvironmentFile() throws Exception {
    host.listProcess(
        "/bin/sh",
        Instant.now().minusSeconds(600),
        "/opt/db/etcd",
        "ETCD_DATA_DIR=data ETCD_WAL_DIR=/wal");
    host.write("/etc/etcd.env", "ETCD_WAL_DIR=/wal");
    assertThatThrownBy(this::describe).hasMessageNotContaining("/etc/etcd.env");

    host.write("/etc/etcd.env", "#ETCD_WAL_DIR=/wal");
    assertThatThrownBy(this::describe).hasMessageContaining("/etc/etcd.env");
  }

  @Test
  void refusesRecordOfAnotherHost() throws Exception {
    recordAndStop();
    InstallationFinder renamed = new InstallationFinder(new Machine(root, "cp9", Optional.empty()));
    assertThatThrownBy(() -> renamed.find(Optional.empty()))
        .hasMessageContaining("the machine's name changed");
  }

  @Test
  void prefersPlainUnitToEarlierProcessAndRecord() throws Exception {
    InstallationRecords.save(host.machine, describe(), "1f");
    host.unit(UNIT, "ExecStart=/usr/bin/etcd --data-dir /plain");
    assertThat(describe().installation().dataDirectory()).isEqualTo("/plain");
  }

  @Test
  void remembersVariablesOfGeneratedEnvironmentFile() throws Exception {
    host.unit(UNIT, "EnvironmentFile=-/run/etcd.env", "ExecStart=/usr/bin/etcd");
    host.listProcess("/bin/sh", Instant.now(), "/usr/bin/etcd", "ETCD_DATA_DIR=/generated");
    recordAndStop();
    assertThat(describe().installation().dataDirectory()).isEqualTo("/generated");
  }

  @Test
  void ignoresUnitOfSupervisor() throws Exception {
    host.listProcess("/usr/bin/python3", Instant.now(), "/opt/db/etcd", "");
    assertThatThrownBy(this::describe)
        .hasMessageContaining("runs /opt/db/start, and no etcd member was seen");
  }

  @Test
  void ignoresProcessWithAnotherRoot() throws Exception {
    Files.delete(root.resolve("proc/71/root"));
    Files.createSymbolicLink(root.resolve("proc/71/root"), root.resolve("opt"));
    assertThatThrownBy(this::describe).hasMessageContaining("no etcd member was seen");
  }

  @Test
  void ignoresDamagedRecord() throws Exception {
    recordAndStop();
    String json = host.machine.text(RECORD).orElseThrow().strip();
    for (int length : new Random(1).ints(20, 0, json.length()).toArray()) {
      host.write(RECORD, json.substring(0, length));
      assertThat(InstallationRecord.read(host.machine, "etcd.service")).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1:2379,true", "192.0.2.1:2383,false", "balancer:1,true"})
  void letsAgentObserveUnlessOnlyAnotherClusterHasWrapper(String endpoint, boolean needed)
      throws Exception {
    host.unit(
        "/etc/systemd/system/plain.service",
        "ExecStart=/usr/bin/etcd --advertise-client-urls=http://192.0.2.1:2383");
    host.write(AgentUnit.SETTINGS, "clusters: {main: {source: {endpoints: ['" + endpoint + "']}}}");

    AgentUnit agent =
        new AgentUnit(host.machine, Path.of("lodestone"), host.machine.resolve(AgentUnit.SETTINGS));

    assertThat(new AgentInstaller(agent).needsObservation()).isEqualTo(needed);
  }
}
