package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.rejoin.Rejoin;
import io.lodestone.restore.repair.RepairListener;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.restore.repair.StartupRepair;
import io.lodestone.testkit.simulation.SimulatedDisk;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Runs the real {@link Recovery} and {@link Rejoin} as a person would, one command at a time. A
 * command may be killed before any step, and the world may change at its prompt and between its
 * steps. Confined to its simulation.
 */
public final class SimulatedOperator {
  private static final Duration QUORUM_TIMEOUT = Duration.ofMillis(300);

  /** Lets something happen while a command waits. */
  interface Interlude {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Where and how a command runs.
   *
   * @param local whether it runs on the one machine itself, and not with {@code --hosts}
   * @param killAtStep 0 for no kill
   */
  public record Invocation(
      List<SimulatedMachine> machines,
      boolean local,
      Optional<ConfiguredCluster> settings,
      Duration clockError,
      int killAtStep) {}

  /**
   * What a recovery is asked to do.
   *
   * @param point empty for the newest
   */
  public record Choice(
      Optional<BackupTruth.Backup> point, boolean fromSurvivor, boolean replacesRunning) {}

  private interface Work {
    void run(Recovery recovery) throws IOException, InterruptedException;
  }

  private final SimulatedWorld world;
  private final BackupTruth truth;
  private final ClusterSafety safety;
  private final Interlude interlude;

  /** The plans for which a person has agreed to stop a running cluster. */
  private final Set<RecoveryPlan> agreed = new HashSet<>();

  SimulatedOperator(
      SimulatedWorld world, BackupTruth truth, ClusterSafety safety, Interlude interlude) {
    this.world = world;
    this.truth = truth;
    this.safety = safety;
    this.interlude = interlude;
  }

  /**
   * Each of these returns the command's refusal or failure; empty if it succeeded or was killed.
   */
  public Optional<LodestoneException> recover(Invocation how, Choice choice) throws IOException {
    safety.beginCommand(choice.replacesRunning());
    return run(
        "recover " + choice,
        how,
        choice,
        recovery -> {
          if (choice.replacesRunning()) {
            recovery.replacingRunningCluster();
          }
          choice
              .point()
              .ifPresent(point -> recovery.at(RecoveryTarget.of(point.revision()), "" + point));
          int disturbances = world.disturbances;
          recovery.storeOutageJournals();
          RecoveryOverview overview = recovery.plan();
          if (!recovery.harms().isEmpty()) {
            world.simulation.trace("  accepting " + recovery.harms());
            recovery.accepting(Consent.to(Harm.Kind.LOST_WRITES));
          }
          if (overview.origin() == Origin.NEW
              && choice.point().isEmpty()
              && !choice.fromSurvivor()) {
            safety.plannedNewest(overview.plan(), how.machines());
          }
          RecoveryPlan plan = confirm(overview);
          if (choice.replacesRunning()) {
            agreed.add(plan);
          }
          runAsPlanned(disturbances, recovery::run);
        });
  }

  /**
   * Checks that no precondition refuses a run if nothing has changed since its plan passed.
   *
   * @param disturbances the world's count before the plan
   */
  private void runAsPlanned(int disturbances, RunningJob.Work run)
      throws IOException, InterruptedException {
    try {
      run.run();
      world.undisturbedRuns += world.disturbances == disturbances ? 1 : 0;
    } catch (LodestoneException e) {
      // That is a wait for other machines, after every precondition.
      boolean awaitsOthers = String.valueOf(e.getMessage()).contains("has no quorum yet");
      if (world.disturbances == disturbances && !awaitsOthers) {
        throw new AssertionError("a plan has passed, but the run is refused: " + e.getMessage(), e);
      }
      throw e;
    }
  }

  private RecoveryPlan confirm(RecoveryOverview overview) throws IOException, InterruptedException {
    RecoveryPlan plan = overview.plan();
    world.simulation.trace(
        "  "
            + overview.origin()
            + " plan for cluster "
            + plan.cluster().clusterId()
            + " at "
            + plan.newRevision()
            + ": "
            + plan.point());
    plan.point()
        .lineage()
        .flatMap(Lineage::parse)
        .ifPresent(source -> truth.madeFrom(plan.cluster().clusterId().value(), source));
    safety.planned(plan, agreed.contains(plan));
    interlude.run();
    return plan;
  }

  public Optional<LodestoneException> undo(Invocation how) throws IOException {
    safety.beginCommand(true);
    return run(
        "undo",
        how,
        new Choice(Optional.empty(), false, false),
        recovery -> {
          if (recovery.hasInterruptedRejoin()) {
            recovery.cancellingRejoin().run(Consent.NONE);
            return;
          }
          int disturbances = world.disturbances;
          UndoOverview undo = recovery.planUndo();
          if (undo.replacement().isPresent()) {
            confirm(undo.replacement().get());
          } else {
            world.simulation.trace("  moving back; the revision falls: " + undo.whyRevisionFalls());
            safety.movingBack(how.machines(), undo);
          }
          runAsPlanned(disturbances, recovery::undo);
        });
  }

  Optional<LodestoneException> rejoin(Invocation how) throws IOException {
    safety.beginCommand(false);
    return run(
        "rejoin",
        how,
        new Choice(Optional.empty(), false, false),
        recovery -> {
          int disturbances = world.disturbances;
          try (Rejoin rejoin = recovery.rejoin(List.of())) {
            world.simulation.trace(
                "  " + rejoin.plan().origin() + " rejoin of " + rejoin.plan().clusterId());
            interlude.run();
            runAsPlanned(disturbances, () -> rejoin.run(Consent.NONE));
          }
        });
  }

  /**
   * Starts a stopped member as its unit does with automatic repair: only if the repair succeeds.
   */
  public Optional<LodestoneException> startWithRepair(Invocation how) throws IOException {
    SimulatedMachine machine = how.machines().get(0);
    Optional<ModelCluster.Copy> sound =
        machine.copyIn(machine.dataDirectory()).filter(copy -> !copy.corrupt && !copy.lostEntries);
    safety.beginCommand(false);
    Optional<LodestoneException> failure =
        run(
            "start with repair",
            how,
            process ->
                () -> {
                  StartupRepair.Result result =
                      new StartupRepair(
                              machine.seenBy(process),
                              new SimulatedStart(world, machine),
                              new SimulatedEnvironment(world, process, how.clockError()))
                          .run(
                              () -> backup(process, how, Optional.empty()),
                              new RepairProgress(machine));
                  world.simulation.trace("  " + result);
                  Verify.verify(
                      machine
                          .copyIn(machine.dataDirectory())
                          .filter(copy -> !copy.corrupt)
                          .isPresent(),
                      "etcd starts without sound data");
                  machine.start();
                  world.settle();
                });
    Verify.verify(
        sound.isEmpty()
            || ((failure.isEmpty() || sound.get().exitsAtStart())
                && sound.equals(machine.copyIn(machine.dataDirectory()))),
        "a false alarm on %s",
        machine);
    return failure;
  }

  private Optional<LodestoneException> run(String name, Invocation how, Choice choice, Work work)
      throws IOException {
    return run(
        name,
        how,
        process ->
            () -> {
              try (Recovery recovery = describe(process, how, choice)) {
                work.run(recovery);
              }
            });
  }

  private Optional<LodestoneException> run(
      String name, Invocation how, Function<SimulatedProcess, RunningJob.Work> main)
      throws IOException {
    Simulation simulation = world.simulation;
    simulation.trace(name + (how.local() ? " on " : " with hosts ") + how.machines());
    SimulatedProcess process = simulation.newProcess("command");
    if (how.killAtStep() > 0) {
      process.killAtStep(how.killAtStep());
    }
    process.start(main.apply(process));
    Verify.verify(
        simulation.runUntil(() -> !process.isRunning(), Duration.ofHours(1)), "the command hangs");
    Optional<Throwable> failure = process.failure();
    simulation.trace(
        "  -> "
            + (process.wasKilled() ? "killed" : failure.map(Throwable::toString).orElse("done")));
    if (failure.isPresent() && !(failure.get() instanceof LodestoneException)) {
      throw new AssertionError(String.valueOf(failure.get().getMessage()), failure.get());
    }
    safety.endCommand(process.wasKilled());
    return failure.map(LodestoneException.class::cast);
  }

  private RecoverySource backup(
      SimulatedProcess process, Invocation how, Optional<String> lineage) {
    // A writer's heartbeats run in real time, so they must not count as steps.
    Thread own = Thread.currentThread();
    Runnable step =
        () -> {
          if (Thread.currentThread().equals(own)) {
            process.step();
          }
        };
    return world.backup(step, how.settings(), lineage, how.clockError());
  }

  private Recovery describe(SimulatedProcess process, Invocation how, Choice choice) {
    RecoverySource backup =
        backup(process, how, choice.point().map(point -> point.lineage().toString()));
    SimulatedMachine first = how.machines().get(0);
    Recovery recovery =
        Recovery.from(choice.fromSurvivor() ? RecoverySource.survivor(backup) : backup)
            .within(new SimulatedEnvironment(world, process, how.clockError()))
            .spoolingIn(new SimulatedDisk(world.simulation).path("/tmp"))
            .awaitingQuorum(QUORUM_TIMEOUT)
            .reportingTo(new Progress());
    return how.local()
        ? recovery.on(first.seenBy(process))
        : recovery.onHosts(
            Maps.toMap(Lists.transform(how.machines(), one -> one.name), any -> List.of()));
  }

  private final class RepairProgress extends Progress implements RepairListener {
    private final SimulatedMachine machine;

    RepairProgress(SimulatedMachine machine) {
      this.machine = machine;
    }

    @Override
    public void step(Step step, String host) {
      super.step(step, host);
      if (step == Step.REPLACE) {
        safety.restoringUnasked(machine.lastWritten().cluster);
      }
    }

    @Override
    public void repaired(RepairNote note) {
      if (note.text().contains("No write was lost")) {
        machine
            .copyIn(machine.dataDirectory())
            .ifPresent(copy -> safety.calledLossless(copy.cluster));
      }
    }
  }

  private class Progress implements RecoveryListener {
    @Override
    public void warning(String text) {
      world.simulation.trace("  warning: " + text);
    }

    @Override
    public void step(Step step, String host) {
      if (step == Step.RESTORE || step == Step.STOP || step == Step.PROVE) {
        pause();
      }
    }

    @Override
    public void rejoinStep(RejoinStep step) {
      if (step == RejoinStep.STOP) {
        pause();
      }
    }

    private void pause() {
      try {
        interlude.run();
      } catch (IOException | InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }
}
