package io.lodestone.restore.machine.find;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class PodmanTest {
  private final FolderMachine host;

  PodmanTest(@TempDir Path folder) throws IOException {
    host = new FolderMachine(folder);
  }

  private void assertRefusal(Optional<String> named) {
    assertThatThrownBy(() -> new InstallationFinder(host.machine).findMemberOrControlPlane(named))
        .hasMessage("etcd on cp1 runs under Podman, which is not supported")
        .isInstanceOfSatisfying(
            LodestoneException.class,
            e -> assertThat(e.hint()).contains("to back up", "To recover", "To migrate"));
  }

  @Test
  void namesPodmanForRunningContainer() throws Exception {
    host.listProcess("/usr/bin/conmon", Instant.now(), "/usr/local/bin/etcd", "");
    host.write("/proc/71/cgroup", "0::/machine.slice/libpod-4f2c.scope/container\n");

    assertRefusal(Optional.empty());
    assertRefusal(Optional.of("db"));
  }

  @Test
  void namesPodmanForStoppedUnit() throws Exception {
    host.unit(
        UnitFile.FOLDER + "etcd.service",
        "ExecStart=/usr/bin/podman run --rm \\",
        "  --name db quay/etcd:v3.5 /usr/local/bin/etcd --data-dir /data");

    assertRefusal(Optional.empty());
    assertRefusal(Optional.of("etcd"));
  }

  @Test
  void namesPodmanOnlyForQuadletOfEtcd() throws Exception {
    String quadlet = "/etc/containers/systemd/db.container";
    host.write(quadlet, "[Container]\nImage=postgres\n");
    assertThatThrownBy(() -> new InstallationFinder(host.machine).find(Optional.empty()))
        .hasMessage("no etcd is set up on cp1");

    Files.writeString(host.machine.resolve(quadlet), "[Container]\nImage=quay/etcd:v3.5\n");
    assertRefusal(Optional.empty());
  }
}
