package io.lodestone.restore.machine.distribution;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.os.YamlNode;
import io.lodestone.restore.machine.units.ServerSettings;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads where k3s, RKE2 and k0s keep their data, from their units and configuration files. */
final class DistributionSettings {
  private static final Logger LOG = LoggerFactory.getLogger(DistributionSettings.class);
  private static final Set<String> SERVERS = Set.of("k3s server", "rke2 server", "k0s controller");
  private static final Pattern EXTRA_MOUNT_FLAG = Pattern.compile("-extra-mount[= ](\\S+)");

  private DistributionSettings() {}

  /** Returns the data directory of each such server that the machine has a unit for. */
  static List<String> dataDirectories(Machine machine) throws IOException {
    List<String> directories = new ArrayList<>();
    for (UnitFile server : servers(machine)) {
      try {
        directories.add(ServerSettings.dataDirectory(machine, server));
      } catch (InvalidConfigException e) {
        LOG.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("cannot read a server's data directory");
      }
    }
    return directories;
  }

  static List<UnitFile> servers(Machine machine) throws IOException {
    List<UnitFile> servers = new ArrayList<>();
    for (String name : UnitFile.names(machine)) {
      if (name.matches("(k3s|rke2|k0s).*")) {
        UnitFile.read(machine, name)
            .filter(unit -> SERVERS.contains(unit.program() + " " + unit.subcommand()))
            .ifPresent(servers::add);
      }
    }
    return servers;
  }

  /** Returns the machine's paths that RKE2 mounts into the pods of its control plane on request. */
  static List<String> extraMounts(Machine machine, UnitFile unit) throws IOException {
    List<String> mounts = new ArrayList<>();
    EXTRA_MOUNT_FLAG
        .matcher(String.join(" ", unit.command()))
        .results()
        .forEach(flag -> mounts.add(flag.group(1)));
    for (String path : ServerSettings.configFiles(machine, unit)) {
      YamlNode.parse(path, machine.text(path).orElse(""))
          .flagValues()
          .forEach(
              (name, values) -> {
                if (name.matches(".*-extra-mount\\+?")) {
                  mounts.addAll(List.of(values.split(",", -1)));
                }
              });
    }
    return mounts.stream()
        .map(mount -> mount.replaceFirst(":.*", ""))
        .filter(NamedPaths::isPath)
        .toList();
  }

  static String k0sConfigFile(UnitFile k0s) {
    return ServerSettings.configFlag(EtcdSettings.flags(k0s.command())).orElse("/etc/k0s/k0s.yaml");
  }

  /**
   * Returns whether a k0s controller runs etcd itself, and uses neither kine nor an external one.
   */
  static boolean hasEmbeddedEtcd(Machine machine, UnitFile k0s) {
    EtcdSettings flags = EtcdSettings.flags(k0s.command());
    YamlNode storage =
        machine
            .find(k0sConfigFile(k0s))
            .map(YamlNode::read)
            .orElse(new YamlNode(Map.of()))
            .get("spec")
            .get("storage");
    String type = storage.get("type").text();
    boolean single = flags.get("single").filter(value -> !value.equals("false")).isPresent();
    return (type.isEmpty() ? !single : type.equals("etcd"))
        && storage.get("etcd").get("externalCluster").get("endpoints").items().isEmpty();
  }
}
