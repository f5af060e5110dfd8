package io.lodestone.restore.machine.platform;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.MemberNetwork;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.controlplane.ControlPlane;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One way to run etcd on a machine. Jobs get it from {@code Platforms}, and never ask which one
 * they have. Implementations are immutable, and each of their changes may be repeated.
 */
public interface Platform {
  /** Returns the names of this platform's members on a machine, whether they run or not. */
  List<String> names(MachineScan scan) throws IOException, InterruptedException;

  /**
   * Describes one of {@link #names} as it will start next. Changes nothing, and fails with a hint
   * rather than guess.
   */
  MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException;

  /**
   * Returns the files and directories that a bare machine needs besides {@link
   * MemberDescription#files}, as absolute paths whose parts may be globs.
   */
  default List<String> knownFiles(Machine machine) throws IOException {
    return List.of();
  }

  /** Returns the folders and files that it uses as a whole. They are kept if they are small. */
  default List<SmallFolders.Folder> usedFolders(Machine machine) throws IOException {
    return List.of();
  }

  /** Returns the folders that have to exist before it starts, even if they are empty. */
  default List<String> requiredDirectories(Machine machine) throws IOException {
    return List.of();
  }

  /**
   * Returns the start files for a running member's {@link InstallationRecord}, whose folder exists.
   * It may ask tools that are too slow for {@link #describe}, and write a file into that folder.
   */
  default List<String> recordStartFiles(Machine machine, MemberDescription member)
      throws IOException, InterruptedException {
    return member.startFiles();
  }

  /** Describes what the member's setup uses, and no backup keeps. */
  default List<String> notKept(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    return List.of();
  }

  /** Empty if the member does not run, or the machine's own tables show its connections. */
  default Optional<MemberNetwork> ownNetwork(Machine machine, MemberDescription member)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  /** Returns what a person does instead of an operation; empty if this platform supports it. */
  Optional<String> stepsByHand(Operation operation);

  default boolean supports(Operation operation) {
    return stepsByHand(operation).isEmpty();
  }

  /** Returns the failure of an operation that this platform lacks, with the steps by hand. */
  default LodestoneException refusal(Installation installation, Operation operation) {
    LodestoneException refusal =
        operation.refusal(installation.kind(), stepsByHand(operation).orElseThrow());
    return operation == Operation.AUTO_REPAIR && supports(Operation.REJOIN)
        ? refusal.remediedBy(RecoveryRemedy.REJOIN)
        : refusal;
  }

  /** Stops the member's dependents, then the member. */
  default void stopAll(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    ControlPlane.stop(machine, installation);
    stop(machine, installation);
  }

  /** When this returns, the member has ended, and is not restarted. */
  default void stop(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    installation.member().stop(machine);
  }

  /** Returns before the member is ready. */
  default void start(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    installation.member().start(machine);
  }

  /** Makes the member end, and stay down after a reboot. Its data stay. */
  default void retire(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    throw refusal(installation, Operation.MIGRATE);
  }

  /**
   * Returns what the user must know before {@link #retire}. Changes nothing, and fails where that
   * would refuse.
   */
  default Optional<StartProblem> planRetirement(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  /** Whether a member that is still found is as {@link #retire} leaves it. */
  default boolean isRetired(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    return false;
  }

  /** Whether the machine has a retired member that {@link #names} no longer lists. */
  default boolean hasRetiredMember(Machine machine) {
    return false;
  }

  /** Returns what puts a new member in the place of this unused one. Changes nothing. */
  default MemberInstaller installer(Machine machine, MemberDescription unused) {
    throw refusal(unused.installation(), Operation.INSTALL);
  }

  /**
   * Returns the tuning that the member gets from its service manager, by name. The values may be
   * secret.
   */
  default Map<String, String> serviceOptions(Machine machine, Installation installation)
      throws IOException {
    return Map.of();
  }

  /** Returns how the member's service manager confines it. */
  default Hardening hardening(Machine machine, Installation installation) throws IOException {
    return Hardening.NONE;
  }

  /** Returns the hook for automatic repair, without installing it. */
  default StartHook startHook(AgentUnit agent, Installation installation)
      throws IOException, InterruptedException {
    throw refusal(installation, Operation.AUTO_REPAIR);
  }

  /** Whether that hook runs before every start, and not only after a failure. */
  default boolean checksEveryStart() {
    return true;
  }

  /** Changes a member's data. */
  interface Repair<T> {
    T run() throws IOException, InterruptedException;
  }

  /**
   * Keeps the member down during an automatic repair. One that waits for its hook is down already.
   */
  default <T> T whileStopped(Machine machine, Installation installation, Repair<T> repair)
      throws IOException, InterruptedException {
    return repair.run();
  }

  /**
   * Whether its members, unless named or backed up, count only where the platforms before it have
   * none.
   */
  default boolean isSecondary() {
    return false;
  }

  /** Whether the data are in the format of Lodestone's store instead of etcd's. */
  default boolean usesStoreFormat() {
    return false;
  }

  /** Whether the data's volume is the only storage that outlives a repair. */
  default boolean hasOnlyDataVolume() {
    return false;
  }

  /** Whether a control plane here is a node with kubeadm's label and taint. */
  default boolean hasNodeRole() {
    return false;
  }

  /** Whether the member still has the settings that a package came with. */
  default boolean hasPackageDefaults(Installation installation) {
    return false;
  }

  /** Returns the files and directories that must go back to the same point as the data. */
  default List<Path> filesTiedToData(
      Machine preview, Installation installation, List<KeptFile> kept) throws IOException {
    return List.of();
  }

  /** Returns the paths or names of the programs that start and stop a member. */
  default List<String> programs(MemberDescription member) {
    return member.program().stream().toList();
  }

  /** Returns why the platform would not start on restored data, with these kept files put back. */
  default List<StartProblem> problems(
      Machine preview, Installation installation, List<KeptFile> kept) throws IOException {
    return List.of();
  }

  /**
   * Gets the image that the member's next start needs, if the machine lacks it. Stops nothing, and
   * fails with a hint.
   */
  default void fetchImage(Machine preview, Installation installation)
      throws IOException, InterruptedException {}

  /**
   * Asks the platform's own tools whether the files in a scratch root would start the member.
   * Starts nothing, and writes nothing outside that root. Finds no problem if a tool is not
   * installed.
   */
  default List<StartProblem> verify(ScratchRoot root, Installation installation)
      throws IOException, InterruptedException {
    return List.of();
  }

  /** Returns this platform's control plane on a machine, if it runs there without a member. */
  default Optional<Installation> controlPlane(MachineScan scan)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  /** Adds what the platform expects beside a member's restored data. */
  default void completeData(Path dataDirectory, String memberName) throws IOException {}
}
