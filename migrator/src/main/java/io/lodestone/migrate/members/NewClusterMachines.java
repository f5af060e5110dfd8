package io.lodestone.migrate.members;

import io.lodestone.migrate.Machines;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.run.RunContext;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Orders the changes to machines in a migration to a new cluster. Every method may be repeated, and
 * does nothing in a migration without {@link Machines}. Confined to the migration's thread.
 */
@NullMarked
public final class NewClusterMachines implements AutoCloseable {
  private final RunContext run;
  private final MachineSteps steps;

  public NewClusterMachines(RunContext run) {
    this.run = run;
    this.steps = new MachineSteps(run);
  }

  /** Adds the machines' checks to those of the clusters, outside a migration, and disconnects. */
  public static List<PreflightCheck> plan(MigrationOptions options, List<PreflightCheck> ofClusters)
      throws IOException, InterruptedException {
    Optional<Machines> machines = options.machines();
    if (machines.isEmpty()) {
      return ofClusters;
    }
    try {
      return Stream.concat(
              ofClusters.stream(), MachinePreconditions.withChecks(machines.get()).stream())
          .toList();
    } finally {
      MachineSteps.disconnect(machines.get());
    }
  }

  /** Checks the machines, and journals the plan. Call it before the seed. */
  public void recordPlan() throws IOException, InterruptedException {
    Optional<Machines> machines = run.options().machines();
    if (machines.isPresent()) {
      List<PreflightCheck> checks = MachinePreconditions.withChecks(machines.get());
      run.tracker().require(checks);
      steps.recordPlan(checks);
    }
  }

  /**
   * Sets up the new members, which start when they have their data, and lets the backup follow the
   * cutover.
   */
  public void prepare() throws IOException, InterruptedException {
    steps.prepare(Kind.DISABLE_REPAIR);
    steps.prepare(Kind.START_MEMBER);
    steps.prepare(Kind.MOVE_AGENT);
  }

  /** Hands the backup over, and stops the old members. */
  public void retireSource(boolean forced) throws IOException, InterruptedException {
    if (run.tracker().stage() == Stage.SWITCHED) {
      steps.require(Kind.START_AGENT, forced);
      steps.verify(forced);
      steps.require(Kind.RETIRE_MEMBER, forced);
    }
  }

  /** Makes the last changes, once the leases no longer depend on the migration. */
  public void complete() throws IOException, InterruptedException {
    if (run.tracker().stage() == Stage.FINISHING) {
      steps.complete(Kind.ENABLE_REPAIR);
    }
  }

  /** Puts all machines back. Call it when no client needs the destination. */
  public void undo() throws IOException, InterruptedException {
    steps.releaseNewMembers(/* forced= */ false);
    steps.stopNewMembers();
  }

  @Override
  public void close() {
    steps.close();
  }
}
