package io.lodestone.restore.machine.platform;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads a machine's units and etcd processes once for all platforms. Confined to one thread. */
public final class MachineScan {
  private static final Pattern MEMBER_UNIT = Pattern.compile("etcd|k3s|rke2|k0s|lodestone-store");

  private final Machine machine;
  private final Optional<String> named;
  private final Map<String, UnitFile> units = new TreeMap<>();
  private final List<EtcdProcess> processes;

  /** Reads only the named unit, if a name is given. */
  public MachineScan(Machine machine, Optional<String> named) throws IOException {
    this.machine = machine;
    this.named = named;
    this.processes = EtcdProcess.on(machine);
    for (String name :
        named.isPresent() ? Set.of(UnitFile.withSuffix(named.get())) : UnitFile.names(machine)) {
      try {
        UnitFile.read(machine, name).ifPresent(unit -> units.put(name, unit));
      } catch (AccessDeniedException e) {
        // Unrelated units often have files that only root may read.
        if (named.isPresent() || MEMBER_UNIT.matcher(name).find()) {
          throw e;
        }
      }
    }
  }

  public Machine machine() {
    return machine;
  }

  public Optional<String> named() {
    return named;
  }

  public List<EtcdProcess> processes() {
    return processes;
  }

  public List<UnitFile> units() {
    return List.copyOf(units.values());
  }

  public UnitFile unit(String name) {
    return Objects.requireNonNull(units.get(name));
  }

  public List<String> unitsRunning(String program, String subcommand) {
    return units.values().stream()
        .filter(unit -> unit.program().equals(program) && unit.subcommand().equals(subcommand))
        .map(UnitFile::name)
        .toList();
  }
}
