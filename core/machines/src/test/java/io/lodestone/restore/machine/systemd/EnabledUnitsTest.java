package io.lodestone.restore.machine.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.units.UnitFile;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class EnabledUnitsTest {
  private static final String UNIT = "etcd.service";

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void warnsOnlyOfUnplannedChange(boolean planned, @TempDir Path folder) throws Exception {
    FolderMachine host = new FolderMachine(folder.resolve("root"));
    host.write(UnitFile.FOLDER + UNIT, "[Service]\nExecStart=/usr/bin/etcd\n");
    Systemctl systemctl = new Systemctl(host.machine);
    systemctl.disable(UNIT);
    EnabledUnits units =
        new EnabledUnits(
            host.machine,
            new InstallationFinder(host.machine).find(Optional.empty()),
            folder.resolve("units"));
    if (planned) {
      units.schedule(UNIT);
    }

    assertThat(units.enable()).hasSize(planned ? 0 : 1);
    assertThat(systemctl.isEnabled(UNIT)).isTrue();
  }
}
