package io.lodestone.restore.machine.kept;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.platform.ClusterAddresses;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.YamlFile;
import io.lodestone.settings.YamlText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the backup agent's own settings and secrets among a machine's kept files. Stateless. */
public final class AgentFiles {

  private AgentFiles() {}

  /** Automatic repair counts too, since it runs with the agent's settings. */
  public static boolean includes(String path) {
    return Path.of(path).normalize().startsWith("/etc/lodestone")
        || path.endsWith(UnitFile.REPAIR_DROP_IN)
        || path.equals(UsedFilesNote.AGENT_PATH);
  }

  /**
   * Returns the files that the installed agent and repair of a cluster use, except for the keyset
   * and for those that a recovery writes anew. What only other clusters need is left out.
   */
  public static Set<String> usedOn(Machine machine, Collection<String> endpoints)
      throws IOException {
    Set<String> used = new TreeSet<>();
    for (UnitFile unit : installedUnits(machine)) {
      String settings =
          InstalledAgent.namedSettings(unit).map(Path::toString).orElse(AgentUnit.SETTINGS);
      String text = machine.text(settings).orElse("");
      List<AgentSettings.Cluster> own =
          clustersIn(Path.of(settings), text).stream().filter(one -> isAt(one, endpoints)).toList();
      if (!own.isEmpty() && servesAny(unit, own)) {
        used.add(settings);
        own.forEach(cluster -> used.addAll(namedBy(cluster)));
        used.addAll(unit.environmentFiles());
        unit.files().stream()
            .filter(path -> path.startsWith(UnitFile.FOLDER))
            .filter(path -> !settings.equals(AgentUnit.SETTINGS) || !isWrittenAnew(path))
            .forEach(used::add);
      }
    }
    used.removeIf(path -> !StartFiles.isLasting(machine, path));
    return used;
  }

  /** The unit of a repair names its cluster, and that of the agent serves all. */
  private static boolean servesAny(UnitFile unit, List<AgentSettings.Cluster> clusters) {
    Optional<String> named = EtcdSettings.flags(unit.command()).get("cluster");
    return named.isEmpty() || clusters.stream().anyMatch(one -> one.name().equals(named.get()));
  }

  /** Returns the files of a cluster's secrets, with those of the defaults. */
  static List<String> namedBy(AgentSettings.Cluster cluster) {
    AgentSettings settings = cluster.settings();
    Map<String, Object> root =
        YamlText.group(new YamlFile(settings.file()).valuesOf(settings.text()));
    Map<String, Object> clusters = YamlText.group(root.get("clusters"));
    clusters.keySet().retainAll(Set.of(cluster.name()));
    root.put("clusters", clusters);
    return NamedPaths.inText(YamlText.of(root)).stream().map(NamedPaths.Reference::path).toList();
  }

  private static List<UnitFile> installedUnits(Machine machine) throws IOException {
    Set<String> names = new TreeSet<>(machine.list(UnitFile.FOLDER));
    names.removeIf(name -> !KeptRepair.isUnit(UnitFile.FOLDER + name) || name.endsWith(".d"));
    if (KeptUnits.enabledOn(machine).contains(AgentUnit.UNIT)) {
      names.add(AgentUnit.UNIT);
    }
    List<UnitFile> units = new ArrayList<>();
    for (String name : names) {
      UnitFile.read(machine, UnitFile.withSuffix(name)).ifPresent(units::add);
    }
    return units;
  }

  static boolean isAt(AgentSettings.Cluster cluster, Collection<String> endpoints) {
    return !Collections.disjoint(
        ClusterAddresses.of(cluster.endpoints()).addresses(),
        ClusterAddresses.of(endpoints).addresses());
  }

  private static boolean isWrittenAnew(String path) {
    return !KeptUnits.isDropIn(path) || AgentUnit.isOwnDropIn(path);
  }

  /** Returns the clusters in the machine's settings; none if it has no usable settings. */
  static List<AgentSettings.Cluster> clustersOn(Machine machine) throws IOException {
    return clustersIn(Path.of(AgentUnit.SETTINGS), machine.text(AgentUnit.SETTINGS).orElse(""));
  }

  /** Returns the clusters in the text of settings; none if it is not usable. */
  public static List<AgentSettings.Cluster> clustersIn(Path file, String text) {
    try {
      return new AgentSettings(file, text).clusters();
    } catch (InvalidConfigException e) {
      return List.of(); // The agent and the commands that need the settings report their mistakes.
    }
  }

  public static Optional<KeptFile> settingsIn(List<KeptFile> files) {
    return files.stream().filter(file -> file.path().equals(AgentUnit.SETTINGS)).findFirst();
  }

  public static List<KeptFile> without(List<KeptFile> files) {
    return files.stream().filter(file -> !includes(file.path())).toList();
  }

  /**
   * Takes the agent's files from the newest set: earlier ones may have revoked credentials, or a
   * shorter retention.
   */
  public static List<KeptFile> updated(List<KeptFile> files, List<KeptFile> newest) {
    return Stream.concat(
            without(files).stream(), newest.stream().filter(file -> includes(file.path())))
        .toList();
  }
}
