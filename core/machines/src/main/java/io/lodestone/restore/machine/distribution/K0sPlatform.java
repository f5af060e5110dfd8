package io.lodestone.restore.machine.distribution;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.units.ServerSettings;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The etcd that a k0s controller starts, and names after the machine. */
public final class K0sPlatform implements Platform {
  @Override
  public List<String> names(MachineScan scan) {
    return scan.unitsRunning("k0s", "controller").stream()
        .filter(name -> DistributionSettings.hasEmbeddedEtcd(scan.machine(), scan.unit(name)))
        .toList();
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    UnitFile unit = scan.unit(name);
    String home = ServerSettings.dataDirectory(machine, unit);
    return MemberDescription.ofDistribution(
        machine,
        unit,
        new Installation(
            Installation.Kind.K0S,
            Optional.of(machine.hostName()),
            List.of(),
            home + "/etcd",
            Optional.empty(),
            Optional.empty(),
            Installation.ClientAccess.onLoopback(
                home + "/pki/etcd/ca.crt", home + "/pki/apiserver-etcd-client"),
            SystemdService.found(machine, unit.name(), Optional.empty()),
            List.of()));
  }

  @Override
  public List<String> knownFiles(Machine machine) throws IOException {
    return Stream.concat(
            Stream.of("/etc/systemd/system/k0scontroller*", "/etc/k0s", "/var/lib/k0s/pki"),
            DistributionSettings.dataDirectories(machine).stream()
                .map(directory -> directory + "/pki"))
        .toList();
  }

  @Override
  public List<SmallFolders.Folder> usedFolders(Machine machine) throws IOException {
    return DistributionSettings.servers(machine).stream()
        .filter(server -> server.program().equals("k0s"))
        .map(server -> SmallFolders.Folder.of(DistributionSettings.k0sConfigFile(server)))
        .toList();
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case RECOVER_FROM_OWN_DATA -> Optional.empty();
      case MAP_HOSTS -> Optional.of("give the machine its old name and address");
      case REJOIN, AUTO_REPAIR ->
          Optional.of(
              "remove the failed member with 'k0s etcd leave', reset its controller, and join it as you would a new one");
      case MIGRATE ->
          Optional.of("migrate it by its endpoints, with a start command and a cutover command");
      case INSTALL ->
          Optional.of(
              "use a machine without a member, or start the new members with a start command");
    };
  }
}
