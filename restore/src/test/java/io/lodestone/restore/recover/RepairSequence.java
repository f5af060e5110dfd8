package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.recover.EventSequence.Event;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.recover.SimulatedOperator.Choice;
import io.lodestone.restore.recover.SimulatedOperator.Invocation;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * An {@link EventSequence} on machines with automatic repair, with more kinds of events. New kinds
 * belong here, since they would change the meaning of that class's recorded seeds. Used once.
 */
final class RepairSequence {
  private static final int STARTS_UNTIL_ADVICE = 4;

  /** Several of these events consist of many others. */
  private static final int MOST_EVENTS = 14;

  private final Simulation simulation;
  private final SimulatedWorld world;
  private final EventSequence events;
  private final BackupTruth truth;

  RepairSequence(SimulatedWorld world) {
    this.simulation = world.simulation;
    this.world = world;
    this.events = new EventSequence(world);
    this.truth = events.truth;
    world.sharesAddress = events.chance(50);
    world.addsWhileVoterIsDown = events.chance(50);
  }

  void run() throws IOException, InterruptedException {
    events.begin();
    if (events.chance(50)) {
      repairFirstLoss();
    }
    List<Event> more = new ArrayList<>(Collections.nCopies(7, this::powerCut));
    more.addAll(
        List.of(
            this::changeUsers,
            this::loseLogTail,
            this::crashAtEachStart,
            this::restartOften,
            this::startEmptyAndRestore));
    more.addAll(Collections.nCopies(2, this::loseDataDuringOutage));
    events.drawEvents(MOST_EVENTS, more, this::boot);
  }

  private void boot(SimulatedMachine machine) throws IOException {
    Optional<LodestoneException> unused =
        boot(machine, events.chance(35) ? 1 + simulation.random().nextInt(90) : 0);
  }

  /** Returns the repair's refusal. */
  private Optional<LodestoneException> boot(SimulatedMachine machine, int killAtStep)
      throws IOException {
    machine.on = true;
    world.settle();
    events.noteReturns();
    return machine.running().isPresent()
        ? Optional.empty()
        : events.operator.startWithRepair(events.locally(machine, killAtStep));
  }

  /** Any of the members lose their data. Then all try to start, in any order and several times. */
  private void powerCut() throws IOException {
    List<SimulatedMachine> site = events.site();
    for (SimulatedMachine machine : site) {
      machine.stop();
      if (events.chance(site.size() == 1 ? 80 : 35)) {
        events.lose(
            machine,
            events.pick(List.of("is off", "is cut off", "is replaced", "is wiped", "is corrupt")));
      }
    }
    for (int start = 0; start < 3 * site.size(); start++) {
      boot(events.pick(site));
    }
  }

  /** The first loss of one member's data needs no person, wherever its repair is killed. */
  private void repairFirstLoss() throws IOException, InterruptedException {
    if (events.chance(20)) {
      recoverCopy();
    }
    ModelData backedUp = truth.inService().committed;
    events.pick(List.<Event>of(events::write, this::changeUsers, () -> {})).happen();
    List<SimulatedMachine> site = events.site();
    SimulatedMachine machine = events.pick(site);
    events.lose(machine, events.pick(List.of("is replaced", "is wiped", "is corrupt")));
    for (int start = 0; start < 3; start++) {
      boot(machine);
    }
    Optional<LodestoneException> refusal = boot(machine, 0);
    ModelCluster cluster = truth.inService();
    if (!world.quorumOf(cluster).equals(site) || cluster.voterCount() != site.size()) {
      throw new AssertionError(machine + " is not repaired: " + refusal);
    }
    Verify.verify(cluster.committed.continues(backedUp), "the repair has lost backed-up writes");
  }

  /** A person practises a recovery in another network, and discards the copy. */
  private void recoverCopy() throws IOException, InterruptedException {
    simulation.trace("an exercise in another network");
    SimulatedWorld lab = world.otherNetwork();
    BackupTruth none = new BackupTruth(lab);
    Optional<LodestoneException> failure =
        new SimulatedOperator(lab, none, new ClusterSafety(lab, none, () -> false), () -> {})
            .recover(
                new Invocation(lab.sites.get(0), false, events.settings, Duration.ZERO, 0),
                new Choice(Optional.empty(), false, false));
    Verify.verify(failure.isEmpty(), "the exercise fails: %s", failure);
    simulation.runFor(Duration.ofMinutes(5));
    if (events.chance(50)) {
      events.write();
    }
    events.backUpUndisturbed();
  }

  private void changeUsers() {
    ModelCluster cluster = truth.inService();
    if (cluster.hasLeader && !cluster.fenced) {
      simulation.trace("the users of " + cluster + " change");
      cluster.changeUsers();
      world.settle();
    }
  }

  /** The bucket is away, and then the agent dies with members. It returns after their repair. */
  private void loseDataDuringOutage() throws IOException, InterruptedException {
    if (!events.backUpUndisturbed()) {
      return;
    }
    ModelCluster cluster = truth.inService();
    simulation.runFor(Duration.ofMinutes(2));
    events.write();
    SimulatedOutage outage =
        new SimulatedOutage(
            events.pick(events.site()), truth.newestBackup().lineage(), cluster.committed);
    Repository repository = Repository.open(world.bucket(() -> {}));
    simulation.trace("that write is only in the outage journal on " + outage.host());
    outage.writeJournal(repository, events.agent);
    simulation.runFor(Duration.ofMinutes(2));

    events.safety.outage = Optional.of(outage);
    if (events.site().size() == 1 && events.chance(70)) {
      powerCut();
    } else {
      events.accident();
    }
    events.safety.outage = Optional.empty();

    if (outage.hasJournal()) {
      simulation.trace("the agent returns to its journal");
      outage.upload(repository, events.agent);
      if (!events.clocksAgree()) {
        truth.allowDoubt("an outage journal was stored while the clocks differed");
      }
    }
    truth.noteStored(cluster);
    if (events.safety.plannedWithoutJournal.contains(truth.inService().id)
        && events.backUpUndisturbed()) {
      requireFindingOfLateRevisions();
    }
    events.safety.plannedWithoutJournal.clear();
  }

  private void requireFindingOfLateRevisions() throws IOException {
    if (!events
        .agent
        .audit(truth.newestBackup().lineage(), events.site())
        .has(BackupVerdict.Kind.LATE_REVISIONS)) {
      if (events.clocksAgree()) {
        throw new AssertionError("no finding names the late revisions");
      }
      world.excused.add("a finding names late revisions: the clocks differ");
    }
  }

  /** Returns any member, if all of them serve. */
  private Optional<SimulatedMachine> memberOfHealthyCluster() {
    ModelCluster cluster = truth.inService();
    List<SimulatedMachine> site = events.site();
    return world.quorumOf(cluster).equals(site) && cluster.voterCount() == site.size()
        ? Optional.of(events.pick(site))
        : Optional.empty();
  }

  /** A follower's disk forgets a write that the follower has acknowledged. */
  private void loseLogTail() throws IOException {
    Optional<SimulatedMachine> follower =
        memberOfHealthyCluster().filter(any -> events.site().size() > 1);
    if (follower.isPresent()) {
      Copy copy = follower.get().running().orElseThrow();
      Runnable rollBack = copy.checkpoint();
      events.write();
      simulation.trace(follower.get() + " loses the end of its log");
      follower.get().stop();
      rollBack.run();
      requireStartOrAdvice(follower.get());
    }
  }

  private void crashAtEachStart() throws IOException {
    Optional<SimulatedMachine> machine = memberOfHealthyCluster();
    if (machine.isPresent()) {
      simulation.trace(machine.get() + " crashes at each start");
      machine.get().running().orElseThrow().crashesAtStart = true;
      machine.get().stop();
      requireStartOrAdvice(machine.get());
    }
  }

  private void requireStartOrAdvice(SimulatedMachine machine) throws IOException {
    for (int start = 0; start < STARTS_UNTIL_ADVICE; start++) {
      if (boot(machine, 0).isPresent() || machine.joined) {
        return;
      }
    }
    throw new AssertionError(
        "the check keeps passing, while etcd dies at each start on " + machine);
  }

  /** Restarts of an idle member, or of one that is cut off, must not look like failed starts. */
  private void restartOften() throws IOException {
    SimulatedMachine machine = events.pick(events.site());
    for (int start = 0; start <= STARTS_UNTIL_ADVICE; start++) {
      machine.stop();
      machine.isolated = events.chance(50);
      boot(machine);
    }
  }

  /**
   * All data are lost, and the members start empty with the site's first cluster id. A person then
   * restores what the finding advises, under a new id.
   */
  private void startEmptyAndRestore() throws IOException, InterruptedException {
    if (events.chance(50)) {
      events.restore(truth.newestBackup(), events.site());
    }
    events.write();
    if (!events.backUpUndisturbed()) {
      return;
    }
    BackupTruth.Backup lost = truth.newestBackup();
    events.agent.audit(lost.lineage(), events.site());
    simulation.runFor(Duration.ofMinutes(5));
    simulation.trace("all members start empty");
    events.safety.clientsWereRestarted();
    events.startEmpty();
    truth.startedEmpty();
    if (events.chance(50)) {
      events.write();
    }
    events.backUpUndisturbed();
    truth.checkLossOf(lost, events.settings);
    events.restore(lost, events.site());
    events.backUpUndisturbed();
    truth.checkLossEnded(lost);
  }
}
