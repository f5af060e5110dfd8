package io.lodestone.restore.machine.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.etcdfile.member.MemberDataCheck;
import io.lodestone.etcdfile.wal.EtcdStartBlocker;
import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.sandbox.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the guard around shell commands that end as the program may. */
final class StartGuardTest {
  private static final String GUARD =
      "src/main/resources/io/lodestone/restore/machine/systemd/start-guard";
  private static final String UNIT = "etcd@main.service";
  private static final String TEMPLATE = "/lib/systemd/system/etcd@.service";
  private static final String CRASH = "exit 7";

  @TempDir Path root;
  private Machine machine;
  private final Map<String, String> variables = new HashMap<>();
  private String installation = UNIT;

  @BeforeEach
  void installEtcd() throws IOException {
    machine = new Machine(root, "host", Optional.empty());
    variables.put("LODESTONE_GUARD_ROOT", root.toString());
    write(TEMPLATE, "[Service]\nEnvironment=ETCD_DATA_DIR=/data\nExecStart=/usr/bin/etcd $ARGS\n");
    writeData("/data", "/data/member/wal");
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(machine.resolve(path).getParent());
    Files.writeString(machine.resolve(path), text);
  }

  private void writeData(String data, String wal) throws IOException {
    write(data + "/member/snap/db", "pages");
    write(wal + "/" + NewClusterLog.WAL_FILE, "entries");
  }

  private ChildProcess start(String program) throws IOException {
    return ChildProcess.start(
        List.of("bash", GUARD, "sh", "-c", program, "--installation", installation),
        variables,
        root.resolve("output"));
  }

  private int exitCodeAround(String program) throws Exception {
    try (ChildProcess guard = start(program)) {
      return guard.waitFor(60);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ExecStart=\nExecStart=/usr/bin/etcd \\\n# --data-dir=/data\n  --data-dir \"/srv/my etcd\" \\\n -wal-dir=/wal",
        "Environment=\"A=b c\" \"ETCD_DATA_DIR=%S/%p/%i\"\r\n",
        "EnvironmentFile=-/absent\nEnvironmentFile=/etc/default/%p",
        "Environment='ARGS=--debug --data-dir /flags'",
        "Environment=D=/srv\nExecStart=\nExecStart=/usr/bin/etcd --data-dir=${D}/x",
        "Environment=ETCD_CONFIG_FILE=/etc/etcd.yaml",
        "Environment=D=/srv\nExecStart=\nExecStart=/bin/bash -c \"GOMAXPROCS=$(nproc) /usr/bin/etcd --data-dir=\\\"${D}\\\"\"",
        "ExecStart=\nExecStart=/bin/sh -c 'ETCD_DATA_DIR=/assigned exec /usr/bin/etcd'",
        "Environment=\nEnvironment=ETCD_NAME=m1\nWorkingDirectory=/work"
      })
  void findsDataWhereProgramDoesAndIgnoresFormerDirectory(String dropIn) throws Exception {
    write("/etc/default/etcd", "ETCD_DATA_DIR=\"/from-file\"\n#ETCD_DATA_DIR=/data");
    write("/etc/etcd.yaml", "name: m1\r\ndata-dir: '/from-yaml' # here\r\nwal-dir:\r\n");
    write(
        "/lib/systemd/system/etcd@.service.d/10.conf",
        "[Service]\nEnvironment=ETCD_DATA_DIR=/data");
    write("/etc/systemd/system/" + UNIT + ".d/20.conf", "[Service]\n" + dropIn);
    assertThat(exitCodeAround(CRASH)).isEqualTo(7);

    Installation found = new InstallationFinder(machine).find(Optional.of(UNIT));
    writeData(
        found.dataDirectory(), found.walDirectory().orElse(found.dataDirectory() + "/member/wal"));
    assertThat(exitCodeAround(CRASH)).isZero();
  }

  @Test
  void findsDataBehindWrapperByRecord() throws Exception {
    MemberDescription member = new InstallationFinder(machine).describe(Optional.of(UNIT));
    write(TEMPLATE, "[Service]\nExecStart=/opt/start-etcd\n");
    assertThat(exitCodeAround(CRASH)).isEqualTo(7);

    InstallationRecords.save(machine, member.asObserved(), "1f");
    assertThat(exitCodeAround(CRASH)).isZero();
  }

  @Test
  void keepsEtcdDownOnlyAfterVerdict() throws Exception {
    Path unchecked = machine.resolve(RepairUnit.RUNTIME_DIRECTORY + UNIT + ".unchecked");
    assertThat(exitCodeAround("kill -9 $$")).isZero();
    assertThat(unchecked).exists();

    assertThat(exitCodeAround("echo blocked >&9; kill -9 $$")).isEqualTo(137);
    assertThat(exitCodeAround("echo blocked >&9")).isZero();
    assertThat(unchecked).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"no log", "no database", "unfinished restore", "unfinished swap"})
  void keepsEtcdDownOnIncompleteData(String state) throws Exception {
    installation = "container";
    variables.put("ETCD_DATA_DIR", "/data");
    assertThat(exitCodeAround(CRASH)).isZero();
    Path wal = machine.resolve("/data/member/wal");
    switch (state) {
      case "no log" -> Files.delete(wal.resolve(NewClusterLog.WAL_FILE));
      case "no database" -> write("/data/member/snap/db", "");
      case "unfinished restore" -> new EtcdStartBlocker(wal).place();
      default -> Files.createFile(wal.resolve(MemberDataCheck.WAL_GUARD));
    }
    assertThat(exitCodeAround(CRASH)).isEqualTo(7);
  }

  @Test
  void passesTerminationOnAndFails() throws Exception {
    try (ChildProcess guard =
        start("trap 'echo stopped; kill $!' TERM; sleep 60 & echo ready; wait")) {
      await().until(() -> guard.output().contains("ready"));
      ProcessHandle.of(guard.pid()).orElseThrow().destroy();
      assertThat(guard.waitFor(60)).isEqualTo(143);
      await().until(() -> guard.output().contains("stopped"));
    }
  }
}
