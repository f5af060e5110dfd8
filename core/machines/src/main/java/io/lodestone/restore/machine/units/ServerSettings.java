package io.lodestone.restore.machine.units;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.YamlNode;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the settings that a unit gives to a server of k3s, RKE2 or k0s. Stateless. */
public final class ServerSettings {
  private ServerSettings() {}

  public static String dataDirectory(Machine machine, UnitFile unit) throws IOException {
    EtcdSettings flags = EtcdSettings.flags(unit.command());
    if (unit.program().equals("k0s")) {
      return flags.get("data-dir").orElse("/var/lib/k0s");
    }
    return flags
        .get("d")
        .orElse(setting(machine, unit, "data-dir").orElse("/var/lib/rancher/" + unit.program()));
  }

  /** Returns a setting of k3s or RKE2: its flag, else its variable, else that of the last file. */
  public static Optional<String> setting(Machine machine, UnitFile unit, String name)
      throws IOException {
    Optional<String> given =
        EtcdSettings.flags(unit.command())
            .get(name)
            .or(() -> variable(unit, name.toUpperCase(Locale.ROOT).replace('-', '_')));
    if (given.isPresent()) {
      return given;
    }
    return configFiles(machine, unit).stream()
        .flatMap(path -> machine.find(path).stream())
        .map(file -> YamlNode.read(file).get(name).text())
        .filter(value -> !value.isEmpty())
        .reduce((earlier, later) -> later);
  }

  /** Returns the configuration file of k3s or RKE2, then its drop-ins in order. */
  public static List<String> configFiles(Machine machine, UnitFile unit) throws IOException {
    String config =
        configFlag(EtcdSettings.flags(unit.command()))
            .or(() -> variable(unit, "CONFIG_FILE"))
            .orElse("/etc/rancher/" + unit.program() + "/config.yaml");
    return Stream.concat(
            Stream.of(config),
            machine.list(config + ".d").stream()
                .filter(name -> name.matches("(?i).*\\.ya?ml"))
                .map(name -> config + ".d/" + name))
        .toList();
  }

  public static Optional<String> configFlag(EtcdSettings flags) {
    return flags.get("config").or(() -> flags.get("c"));
  }

  private static Optional<String> variable(UnitFile unit, String suffix) {
    return Optional.ofNullable(
        unit.environment().get(unit.program().toUpperCase(Locale.ROOT) + "_" + suffix));
  }
}
