package io.lodestone.restore.machine.store;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Lodestone's store as a systemd service. */
public final class StorePlatform implements Platform {
  @Override
  public List<String> names(MachineScan scan) {
    return scan.unitsRunning("lodestone", "store");
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();

    UnitFile unit = scan.unit(name);
    // Its program is Lodestone's launcher, a script that a recovery must not set back.
    return MemberDescription.of(
            machine,
            Installation.Kind.STORE,
            name,
            unit.launch(),
            unit.launch()::absolute,
            SystemdService.found(machine, name, Optional.empty()))
        .startedBy(unit.files());
  }

  @Override
  public List<String> knownFiles(Machine machine) {
    return List.of("/etc/systemd/system/lodestone-store*");
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case MAP_HOSTS -> Optional.empty();
      case RECOVER_FROM_OWN_DATA ->
          Optional.of(
              "specify a backup, or start the surviving store with --force-new-cluster and add members");
      case REJOIN, AUTO_REPAIR ->
          Optional.of(
              "remove the failed member, move its data away, and join it as you would a new one");
      case MIGRATE ->
          Optional.of("migrate it by its endpoints, with a start command and a cutover command");
      case INSTALL ->
          Optional.of(
              "use a machine without a member, or start the new members with a start command");
    };
  }

  @Override
  public boolean usesStoreFormat() {
    return true;
  }
}
