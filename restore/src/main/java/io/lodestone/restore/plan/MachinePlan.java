package io.lodestone.restore.plan;

import io.lodestone.api.Target;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.units.AgentUnit;

/**
 * What a recovery or a rejoin will do on one machine. Immutable.
 *
 * @param member empty if it has only a control plane
 * @param files how its files differ from the kept ones
 */
public record MachinePlan(
    String name,
    String member,
    Installation installation,
    FileRestore.Changes files,
    Remaining remaining,
    MachinePreparation preparation) {

  public Target target() {
    return machine(name);
  }

  public static Target machine(String name) {
    return new Target.Named("machine", name);
  }

  /** Returns whether the backup agent is installed again. */
  public boolean restoresAgent() {
    return files.missing().contains(AgentUnit.PATH);
  }

  /** Returns whether automatic repair is installed again. */
  public boolean restoresRepair() {
    return files.missing().stream().anyMatch(KeptRepair::isUnit);
  }
}
