package io.lodestone.restore.machine.systemd;

import com.google.common.collect.Sets;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares the settings that a unit's files state with those that etcd really ran with. They differ
 * if systemd has a source that is not read here, such as {@code systemctl set-environment}.
 * Immutable.
 *
 * @param seen the launch of the running process, or of its record
 */
public record UnitComparison(UnitFile unit, EtcdLaunch seen) {
  /** These say which member starts, on which data, and who can reach it. */
  private static final Pattern ESSENTIAL = Pattern.compile("name|.*-(urls|dir|file|cert-auth)");

  /** Returns the comparison if the two differ, although no file has changed since etcd started. */
  public static Optional<UnitComparison> mismatchOf(Machine machine, MemberDescription member)
      throws IOException, InterruptedException {
    Optional<UnitFile> unit =
        member.installation().member() instanceof SystemdService service
            ? UnitFile.read(machine, service.unit())
            : Optional.empty();
    if (unit.isEmpty() || isWrapper(machine, unit.get()) || hasUntrackedFile(unit.get())) {
      return Optional.empty();
    }
    return UnitObservation.of(new MachineScan(machine, Optional.of(unit.get().name())), unit.get())
        .launch(member.startFiles())
        .map(seen -> new UnitComparison(unit.get(), seen))
        .filter(comparison -> !comparison.differences().isEmpty());
  }

  static boolean isWrapper(Machine machine, UnitFile unit) throws IOException {
    return !unit.launch().runsEtcd() || StartFiles.runsScript(machine, unit);
  }

  /** A change to such a file goes unnoticed, and would pass for a mismatch. */
  private static boolean hasUntrackedFile(UnitFile unit) {
    return Stream.concat(unit.files().stream(), unit.environmentFiles().stream())
        .anyMatch(path -> RuntimeFiles.includes(path) || path.contains("%"));
  }

  /** Returns the names of the essential settings that differ, unless only systemd resolves them. */
  List<String> differences() {
    EtcdSettings stated = EtcdSettings.of(unit.command(), unit.environment());
    EtcdSettings actual = EtcdSettings.of(seen.command(), seen.variables());
    return Sets.union(stated.values().keySet(), actual.values().keySet()).stream()
        .filter(ESSENTIAL.asMatchPredicate())
        .filter(name -> !stated.get(name).orElse("").matches("(?s).*[%\\\\].*"))
        .filter(name -> !stated.get(name).equals(actual.get(name)))
        .sorted()
        .toList();
  }

  public StartProblem toProblem(String host) {
    return new StartProblem(
        "etcd on "
            + host
            + " ran with other settings than the files of "
            + unit.name()
            + " state: "
            + String.join(", ", differences()),
        "write the values that it ran with into the unit or its environment file, or restart etcd if the files are right");
  }
}
