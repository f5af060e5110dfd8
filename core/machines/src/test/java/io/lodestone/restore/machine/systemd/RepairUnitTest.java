package io.lodestone.restore.machine.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.UnitFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lab's row for Pigsty shows that systemd then repairs a member whose directory is gone. */
@NullMarked
final class RepairUnitTest {
  private static final String UNIT = "etcd.service";

  private FolderMachine host;
  private RepairUnit repair;

  @BeforeEach
  void createMachine(@TempDir Path folder) throws Exception {
    host = new FolderMachine(folder.resolve("root"));
    Path launcher = Files.createFile(folder.resolve("lodestone"));
    repair =
        new RepairUnit(new AgentUnit(host.machine, launcher, folder.resolve("agent.yaml")), UNIT);
  }

  @ParameterizedTest
  @CsvSource({
    "/data/etcd, /data/etcd, -/data/etcd",
    "/data/etcd/, /data/etcd/default, -/data/etcd/",
    "/data/etcd, /data/etcd2, /data/etcd",
    "/data/etcd, default.etcd, /data/etcd",
    "~, /data/etcd, ~"
  })
  void makesWorkingDirectoryOptionalOnlyIfItHoldsAbsoluteDataDirectory(
      String working, String data, String effective) throws Exception {
    install(working, data);

    assertThat(UnitFile.option(host.machine, UNIT, "WorkingDirectory")).endsWith(effective);
  }

  @Test
  void followsChangedWorkingDirectoryWhenInstalledAgain() throws Exception {
    install("/data/etcd", "/data/etcd");
    install("/srv/etcd", "/srv/etcd");

    assertThat(UnitFile.option(host.machine, UNIT, "WorkingDirectory")).endsWith("-/srv/etcd");
  }

  private void install(String working, String data) throws Exception {
    host.unit(
        UnitFile.FOLDER + UNIT,
        "WorkingDirectory=" + working,
        "ExecStart=/usr/bin/etcd --data-dir=" + data);
    repair.install("default");
  }
}
