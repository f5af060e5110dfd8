package io.lodestone.restore.machine.systemd;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.machine.units.UnitNeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the start files that a unit has below {@code /run}. They are not kept: a copy would last
 * only until the next reboot, after which etcd would start with other settings. Stateless.
 */
public final class RuntimeFiles {
  private static final Pattern BELOW_RUN = Pattern.compile("(/var)?/run/.*");

  private RuntimeFiles() {}

  public static boolean includes(String path) {
    return BELOW_RUN.matcher(path).matches();
  }

  /** Returns those that exist, except for those that the unit's own steps name, and so write. */
  public static List<String> of(Machine machine, String name) throws IOException {
    Optional<UnitFile> unit = UnitFile.read(machine, name);
    if (unit.isEmpty()) {
      return List.of();
    }
    String steps = UnitNeeds.preparationText(machine, name);
    return StartFiles.named(machine, unit.get()).stream()
        .filter(path -> includes(path) && !steps.contains(path))
        .filter(path -> machine.find(path).filter(Files::isRegularFile).isPresent())
        .toList();
  }

  /**
   * Returns a problem if some are gone, and the unit may not start the same member without them.
   *
   * @param used the files that the machine used when it was backed up, and that are not kept
   */
  public static Optional<StartProblem> lackOf(Machine machine, String name, List<String> used)
      throws IOException {
    Optional<UnitFile> unit = UnitFile.read(machine, name);
    List<String> gone =
        used.stream()
            .filter(path -> includes(path) && machine.find(path).isEmpty())
            // A unit file or drop-in in /etc takes the place of one with the same name.
            .filter(path -> machine.find(path.replace("/run/systemd/", "/etc/systemd/")).isEmpty())
            .toList();
    if (gone.isEmpty() || unit.isEmpty() || startsWithout(machine, unit.get(), gone)) {
      return Optional.empty();
    }
    return Optional.of(
        new StartProblem(
            name
                + " on "
                + machine.hostName()
                + " took settings from "
                + String.join(", ", gone)
                + ", which is neither there nor among the kept files",
            "write that file again; a drop-in may also go below /etc/systemd/system, under the same name"));
  }

  private static boolean startsWithout(Machine machine, UnitFile unit, List<String> gone)
      throws IOException {
    if (UnitFile.option(machine, unit.name(), "EnvironmentFile").stream()
        .anyMatch(gone::contains)) {
      return false;
    }
    return !UnitComparison.isWrapper(machine, unit)
        && InstallationRecord.read(machine, unit.name())
            .filter(record -> new UnitComparison(unit, record.launch()).differences().isEmpty())
            .isPresent();
  }
}
