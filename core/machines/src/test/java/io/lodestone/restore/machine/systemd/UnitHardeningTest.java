package io.lodestone.restore.machine.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two machines in folders, whose systemctl does nothing. */
final class UnitHardeningTest {
  private static final String UNIT = "etcd.service";

  @TempDir Path folder;

  private Machine machine(String name, String program, String options) throws IOException {
    Machine machine = new Machine(folder.resolve(name), name, Optional.empty());
    for (String path : List.of(program, "/usr/bin/systemctl")) {
      assertThat(write(machine, path, "#!/bin/sh\n").toFile().setExecutable(true)).isTrue();
    }
    write(machine, UnitFile.FOLDER + UNIT, "[Service]\nExecStart=" + program + "\n" + options);
    return machine;
  }

  private static Path write(Machine machine, String path, String text) throws IOException {
    Files.createDirectories(machine.resolve(path).getParent());
    return Files.writeString(machine.resolve(path), text);
  }

  /** Returns the lines that the new member's drop-in has got from the old unit. */
  private List<String> carriedOver(String oldOptions, String newProgram, String newOptions)
      throws Exception {
    Hardening old = UnitFile.hardening(machine("old", "/usr/bin/etcd", oldOptions), UNIT);
    Machine target = machine("new", newProgram, newOptions);
    new UnitInstaller(target, UNIT, newProgram, Optional.empty())
        .install(
            "new", Map.of("ETCD_DATA_DIR", MemberInstaller.dataDirectory("new")), Map.of(), old);
    return Files.readAllLines(target.resolve(UnitFile.FOLDER + UNIT + ".d/member.conf")).stream()
        .dropWhile(line -> !line.contains("hardening"))
        .skip(1)
        .toList();
  }

  @Test
  void keepsOrderAndEmptyValues() throws Exception {
    String old =
        """
        SystemCallFilter=@system-service
        CapabilityBoundingSet=
        SystemCallFilter=~@privileged
        InaccessiblePaths=/old/secrets
        Nice=-10
        """;

    assertThat(carriedOver(old, "/usr/bin/etcd", ""))
        .containsExactly(
            "CapabilityBoundingSet=",
            "SystemCallFilter=@system-service",
            "SystemCallFilter=~@privileged");
  }

  @Test
  void letsConfinedMemberWriteItsDataAndNotifySystemd() throws Exception {
    String old = "ProtectSystem=strict\nReadWritePaths=/data\nRestrictAddressFamilies=AF_INET\n";

    assertThat(carriedOver(old, "/usr/bin/etcd", ""))
        .containsExactly(
            "ProtectSystem=strict",
            "RestrictAddressFamilies=AF_INET",
            "ReadWritePaths=-/var/lib/etcd",
            "RestrictAddressFamilies=AF_UNIX");
  }

  @Test
  void neitherOverridesNewUnitNorHidesItsProgram() throws Exception {
    String old = "ProtectSystem=true\nProtectHome=true\nPrivateTmp=true\n";

    assertThat(carriedOver(old, "/home/etcd/etcd", "ProtectSystem=full\n"))
        .containsExactly("PrivateTmp=true");
  }

  @Test
  void dropsValueThatWouldAddLine() {
    assertThat(new Hardening(Map.of("PrivateTmp", List.of("true\nExecStartPre=/bin/sh"))))
        .isEqualTo(Hardening.NONE);
  }
}
