package io.lodestone.restore.recover;

import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.ModelCluster.Copy;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks what commands do to clusters and their clients: no revision goes back, no healthy cluster
 * is replaced, no quorum is ended, and no old data are deleted. Confined to its simulation.
 */
final class ClusterSafety implements SimulatedWorld.Witness {
  /** A fault between a command's last look and its stop of a member. */
  interface Race {
    /** Returns whether anything has happened. */
    boolean run() throws IOException;
  }

  /** What a command has been allowed to do, and what it has seen and done so far. */
  private static final class Command {
    final Map<ModelCluster, Long> revisionsAtPlan = new HashMap<>();
    final Set<ModelCluster> endedQuorums = new LinkedHashSet<>();
    Optional<RecoveryPlan> plan = Optional.empty();
    boolean mayStopQuorum;
    boolean raced;
  }

  private final SimulatedWorld world;
  private final BackupTruth truth;
  private final Race race;

  /** The clusters that an undo has put back although it has said that their revision is lower. */
  private final Set<ModelCluster> returning = new HashSet<>();

  /** For each cluster that an undo has put back without a warning, the undone one. */
  private final Map<ModelCluster, ModelCluster> returningUnannounced = new HashMap<>();

  /** Those that can come back only through other members, since the undo found damaged data. */
  private final Set<ModelCluster> returningUnrecorded = new HashSet<>();

  /** For each cluster that a repair has made, what its clients had before. */
  private final Map<ModelCluster, ModelData> replacedByRepair = new HashMap<>();

  /** The outage whose journal no agent has stored yet. */
  Optional<SimulatedOutage> outage = Optional.empty();

  /** The clusters that were planned from the newest point, without reaching that journal. */
  final Set<Long> plannedWithoutJournal = new HashSet<>();

  private Command command = new Command();
  private List<ModelCluster> ledBeforeStop = List.of();
  private long seenByClients;

  ClusterSafety(SimulatedWorld world, BackupTruth truth, Race race) {
    this.world = world;
    this.truth = truth;
    this.race = race;
  }

  void beginCommand(boolean mayStopQuorum) {
    command = new Command();
    command.mayStopQuorum = mayStopQuorum;
  }

  /** Notes that a person has been shown this plan. */
  void planned(RecoveryPlan plan, boolean agreedEarlier) {
    command.plan = Optional.of(plan);
    command.mayStopQuorum |= agreedEarlier;
    world.clusters.forEach(one -> command.revisionsAtPlan.put(one, one.committed.revision()));
  }

  /** Checks a new plan for the newest point of the backup. */
  void plannedNewest(RecoveryPlan plan, List<SimulatedMachine> machines) {
    Optional<SimulatedOutage> ahead =
        outage.filter(one -> one.hasJournal() && plan.point().revision() < one.data().revision());
    if (ahead.isPresent()) {
      if (machines.contains(ahead.get().host())) {
        throw new AssertionError("a recovery leaves out the outage journal");
      }
      plannedWithoutJournal.add(plan.cluster().clusterId().value());
    }
  }

  /** Checks a cluster that an automatic repair is about to put into service. */
  void restoringUnasked(ModelCluster restored) {
    ModelCluster old = truth.inService();
    if (old.hasLeader || old.voterCount() > 1) {
      throw new AssertionError("a repair starts a second cluster beside " + old);
    }
    if (outage.filter(one -> one.hasJournal() && !one.isIn(restored.initial)).isPresent()) {
      throw new AssertionError("a repair leaves out the outage journal");
    }
    replacedByRepair.put(restored, old.committed);
    truth.putIntoService(restored);
    returning.clear();
  }

  /** Checks a repair's claim that this cluster has lost nothing. */
  void calledLossless(ModelCluster restored) {
    ModelData before = replacedByRepair.get(restored);
    if (before != null && !restored.initial.continuingAt(before.revision()).equals(before)) {
      throw new AssertionError("a repair hides a loss: " + before + " became " + restored.initial);
    }
  }

  /** Notes that an undo is about to move old data back as they are. */
  void movingBack(List<SimulatedMachine> machines, UndoOverview undo) {
    long undoneId = undo.undone().cluster().clusterId().value();
    Optional<ModelCluster> undone =
        world.clusters.stream().filter(one -> one.id == undoneId).findFirst();
    for (SimulatedMachine machine : machines) {
      Optional<Copy> old =
          machine.mustKeep.stream()
              .filter(copy -> copy.cluster.id != undoneId)
              .reduce((earlier, later) -> later);
      if (old.isPresent() && undo.whyRevisionFalls().isPresent()) {
        returning.add(old.get().cluster);
        if (undo.whyRevisionFalls().get().contains("damaged")) {
          returningUnrecorded.add(old.get().cluster);
        }
      } else if (old.isPresent() && undone.isPresent() && isOn(machine, undone.get())) {
        returningUnannounced.put(old.get().cluster, undone.get());
      }
    }
  }

  private static boolean isOn(SimulatedMachine machine, ModelCluster cluster) {
    return machine
        .copyIn(machine.dataDirectory())
        .filter(copy -> copy.cluster.equals(cluster))
        .isPresent();
  }

  /** Returns whether an undo has put this cluster back, which is then in service again. */
  boolean takeReturn(ModelCluster cluster) {
    boolean returned = returning.remove(cluster);
    if (returned && cluster.committed.revision() < seenByClients) {
      world.excused.add("no revision goes back: an undo has said so");
    }
    if (returningUnrecorded.remove(cluster) && returned) {
      truth.allowDoubt("an undo could not read which cluster it has put back");
    }
    return returned;
  }

  void clientsSaw(long revision) {
    seenByClients = Math.max(seenByClients, revision);
  }

  void clientsWereRestarted() {
    seenByClients = 0;
  }

  @Override
  public void elected(ModelCluster cluster, boolean firstTime) {
    ModelCluster undone = returningUnannounced.remove(cluster);
    if (undone != null && undone.hasServed && !returning.contains(cluster)) {
      throw new AssertionError(
          "the revision goes back after an undo of " + undone + ", unannounced");
    }
    if (firstTime && truth.isLatest(cluster)) {
      if (cluster.committed.revision() < seenByClients) {
        throw new AssertionError(
            "the revision goes back from " + seenByClients + " to " + cluster.committed.revision());
      }
      clientsSaw(cluster.committed.revision());
    }
  }

  @Override
  public void beforeStop(SimulatedMachine machine) throws IOException {
    command.raced |= race.run();
    ledBeforeStop = world.clusters.stream().filter(one -> one.hasLeader).toList();
  }

  @Override
  public void afterStop(SimulatedMachine machine) {
    for (ModelCluster cluster : ledBeforeStop) {
      // A rejoin may take a machine out of a cluster that has been replaced.
      boolean matters = command.plan.isPresent() || cluster.equals(truth.inService());
      if (!cluster.hasLeader && matters && !command.mayStopQuorum) {
        if (!command.raced) {
          throw new AssertionError(
              "the stop of " + machine + " has ended the quorum of " + cluster);
        }
        command.endedQuorums.add(cluster);
      }
    }
  }

  @Override
  public void beforeSwap(SimulatedMachine machine) {
    if (command.plan.isEmpty()) {
      return;
    }
    long newId = command.plan.get().cluster().clusterId().value();
    world.clusters.stream()
        .filter(one -> one.id == newId && !truth.isBackedUp(one))
        .forEach(truth::putIntoService);
    returning.clear();
    Optional<Copy> old =
        machine.copyIn(machine.dataDirectory()).filter(copy -> copy.cluster.id != newId);
    if (old.isEmpty() || command.mayStopQuorum) {
      return;
    }
    ModelCluster replaced = old.get().cluster;
    if (world.quorumOf(replaced).stream().anyMatch(machine::reaches)) {
      if (isKnown(replaced)) {
        throw new AssertionError("a healthy cluster is replaced: " + replaced);
      }
      world.excused.add("no healthy cluster is replaced: its members are cut off or not backed up");
    }
    if (!old.get().corrupt
        && old.get().data.revision() > command.revisionsAtPlan.getOrDefault(replaced, 0L)) {
      throw new AssertionError(
          "a healthy cluster is replaced: " + replaced + " took writes after the plan");
    }
    // It had a leader only for a moment, and has lost no write.
    command.endedQuorums.remove(replaced);
  }

  /** Members that no backup lists, and those behind a partition, cannot be asked. */
  private boolean isKnown(ModelCluster cluster) {
    return truth.knowsMembersOf(cluster) && world.machines().noneMatch(machine -> machine.isolated);
  }

  /** Checks the machines after a command. One that was killed cannot have restarted a member. */
  void endCommand(boolean killed) throws IOException {
    for (ModelCluster cluster : command.endedQuorums) {
      if (!killed && !cluster.hasLeader) {
        throw new AssertionError("the command has ended the quorum of " + cluster);
      }
      if (!cluster.hasLeader) {
        world.excused.add(
            "no quorum is ended: a member crashed at that moment, and the command was killed");
      }
    }
    command = new Command();
    for (SimulatedMachine machine :
        world.machines().filter(one -> !one.mustKeep.isEmpty()).toList()) {
      if (!machine.copiesOnDisk().containsAll(machine.mustKeep)) {
        throw new AssertionError("old data were deleted on " + machine);
      }
    }
  }
}
