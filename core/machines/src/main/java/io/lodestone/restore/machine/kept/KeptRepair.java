package io.lodestone.restore.machine.kept;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.ContainerWatcher;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.ClusterAddresses;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.RepairUnit;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Carries automatic repair over to a replaced machine. The backup has only the drop-in that turns
 * it on. Its unit names the machine's own program and Java, so that is written anew. Stateless.
 */
public final class KeptRepair {
  private KeptRepair() {}

  /** Whether this is a drop-in that was deleted on the machine, to turn the repair off. */
  public static boolean isTurnedOff(Machine machine, KeptFile file) throws IOException {
    Optional<String> container = ContainerWatcher.containerOf(file.path());
    if (container.isPresent()) {
      return machine.find(file.path()).isEmpty()
          && wasInstalled(machine, UnitFile.FOLDER + ContainerWatcher.unitOf(container.get()));
    }
    Optional<String> unit = KeptUnits.unitOf(file.path());
    return file.path().endsWith(UnitFile.REPAIR_DROP_IN)
        && unit.isPresent()
        && machine.find(file.path()).isEmpty()
        && wasInstalled(machine, unitPath(unit.get()))
        && UnitFile.read(machine, unit.get()).isPresent();
  }

  /** The unit's script stays when a person deletes the unit. */
  private static boolean wasInstalled(Machine machine, String unit) {
    return Stream.of(unit, unit + ".d/" + RepairUnit.GUARD, unit + ".d/" + ContainerWatcher.SCRIPT)
        .anyMatch(path -> machine.find(path).isPresent());
  }

  /** Returns the path of the repair's unit, if the member had one that the machine lacks. */
  public static Optional<String> missingUnit(
      Machine machine, Installation installation, List<KeptFile> kept) {
    String member = installation.member().name();
    if (kept.stream()
        .anyMatch(file -> file.path().equals(UnitFile.FOLDER + ContainerWatcher.dropIn(member)))) {
      return Optional.of(UnitFile.FOLDER + ContainerWatcher.unitOf(member))
          .filter(path -> machine.find(path).isEmpty());
    }
    return kept.stream()
            .anyMatch(
                file -> file.path().equals(UnitFile.FOLDER + member + UnitFile.REPAIR_DROP_IN))
        ? Optional.of(unitPath(member)).filter(path -> machine.find(path).isEmpty())
        : Optional.empty();
  }

  public static boolean isUnit(String path) {
    return path.startsWith(unitPath(""));
  }

  private static String unitPath(String member) {
    return UnitFile.FOLDER + RepairUnit.nameFor(member);
  }

  /**
   * Installs the repair of a member that runs. Fails with a hint unless the agent's settings are
   * back.
   */
  public static void install(Machine machine, MemberDescription member)
      throws IOException, InterruptedException {
    String cluster = clusterOf(machine, member);
    Platforms.of(member.installation())
        .startHook(AgentUnit.of(machine, Path.of(AgentUnit.SETTINGS)), member.installation())
        .install(cluster);
  }

  /** Whether the machine has the settings that {@link #install} needs for this member. */
  public static boolean canInstall(Machine machine, Optional<MemberDescription> member)
      throws IOException {
    return machine.find(AgentUnit.SETTINGS).isPresent()
        && (member.isEmpty() || clustersOf(machine, member.get()).size() == 1);
  }

  private static List<String> clustersOf(Machine machine, MemberDescription member)
      throws IOException {
    List<AgentSettings.Cluster> clusters = AgentFiles.clustersOn(machine);
    return clusters.stream()
        .filter(
            cluster ->
                clusters.size() == 1 || ClusterAddresses.of(cluster.endpoints()).includes(member))
        .map(AgentSettings.Cluster::name)
        .toList();
  }

  static String clusterOf(Machine machine, MemberDescription member) throws IOException {
    List<String> names = clustersOf(machine, member);
    if (names.size() != 1) {
      throw new LodestoneException(
          AgentUnit.SETTINGS + " is missing, or does not tell the cluster of " + member.name(),
          "install the repair with its settings and its cluster's name");
    }
    return names.get(0);
  }
}
