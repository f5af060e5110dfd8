package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.MachinePreparation;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.systemd.AgentUnit;
import io.lodestone.restore.plan.RecoveryPlan;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery will do, for a person to confirm. Immutable.
 *
 * @param elsewhere the members that need a recovery of their own, on their machines
 * @param fileForOthers the snapshot that those machines must be given, if they have no source
 */
public record RecoveryOverview(
    RecoveryPlan plan,
    Origin origin,
    List<Host> hosts,
    List<String> elsewhere,
    Optional<String> fileForOthers,
    List<Harm> harms)
    implements Plan {
  public RecoveryOverview {
    harms = List.copyOf(harms);
    hosts = List.copyOf(hosts);
    elsewhere = List.copyOf(elsewhere);
  }

  /** A plan without harms. */
  public RecoveryOverview(
      RecoveryPlan plan,
      Origin origin,
      List<Host> hosts,
      List<String> elsewhere,
      Optional<String> fileForOthers) {
    this(plan, origin, hosts, elsewhere, fileForOthers, List.of());
  }

  RecoveryOverview withHarms(List<Harm> found) {
    return new RecoveryOverview(plan, origin, hosts, elsewhere, fileForOthers, found);
  }

  @Override
  public List<Target> targets() {
    return origin == Origin.FINISHED ? List.of() : hosts.stream().map(Host::target).toList();
  }

  boolean recoversStores() {
    return hosts.stream().anyMatch(host -> host.installation().platform().usesStoreFormat());
  }

  /** Where the plan comes from. */
  public enum Origin {
    NEW,
    /** Another machine of the cluster has begun it. */
    JOINED,
    /** An interrupted run has begun it here. */
    CONTINUED,
    /** It was finished a moment ago, and nothing is left to do. */
    FINISHED
  }

  /** What is left to do on a machine. */
  public enum Remaining {
    EVERYTHING,
    /** The new data are in place. The services are stopped once more, to replace files. */
    FILES,
    /** The new data are in place. The member is started and proved, and then its dependents. */
    START,
    NOTHING;

    public boolean stopsServices() {
      return this == EVERYTHING || this == FILES;
    }
  }

  /**
   * One machine.
   *
   * @param member empty if it has only a control plane
   * @param files how its files differ from the kept ones
   */
  public record Host(
      String name,
      String member,
      Installation installation,
      FileRestore.Changes files,
      Remaining remaining,
      MachinePreparation preparation) {
    public Host(
        String name,
        String member,
        Installation installation,
        FileRestore.Changes files,
        Remaining remaining) {
      this(name, member, installation, files, remaining, MachinePreparation.NONE);
    }

    public Host(String name, String member, Installation installation, FileRestore.Changes files) {
      this(name, member, installation, files, Remaining.EVERYTHING);
    }

    public Host(String name, String member, Installation installation, List<String> missingFiles) {
      this(name, member, installation, new FileRestore.Changes(missingFiles, List.of(), List.of()));
    }

    public Target target() {
      return machine(name);
    }

    static Target machine(String name) {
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

    /** Returns the kept files that the machine lacks. */
    public List<String> missingFiles() {
      return files.missing();
    }
  }
}
