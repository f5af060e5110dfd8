package io.lodestone.migrate.simulation;

import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Plans a move to a new cluster after whatever earlier commands, kills and lost directories have
 * left behind.
 */
public final class PlanScenario implements Consumer<Simulation> {
  private static final List<Command> COMMANDS =
      List.of(Command.RUN, Command.CUTOVER, Command.CUTOVER, Command.ABORT, Command.ROLLBACK);

  /** Longer than any request of a dead process is under way. */
  private static final Duration CALM = Duration.ofSeconds(35);

  final PlanInvariant invariant = new PlanInvariant();

  @Override
  public void accept(Simulation simulation) {
    World world = new World(simulation, Setup.draw(simulation.random()));
    Operator operator = new Operator(world);
    Faults faults = new Faults(world, operator);
    for (int rounds = 1 + world.random().nextInt(4); rounds > 0; rounds--) {
      for (int count = world.random().nextInt(3); count > 0; count--) {
        Operator.Invocation earlier =
            operator.start(COMMANDS.get(world.random().nextInt(COMMANDS.size())));
        if (world.random().nextBoolean()) {
          earlier.process.killAtStep(1 + world.random().nextInt(30));
        }
        simulation.runFor(world.seconds(0, 3));
      }
      faults.killAll("the operator starts afresh");
      if (world.random().nextInt(3) == 0) {
        world.disk.lose();
      }
      simulation.runFor(CALM);
      boolean unused =
          invariant.planAndRun(simulation, world::control, operator, () -> isSteady(world));
    }
  }

  private static boolean isSteady(World world) {
    try {
      return MigrationState.of(
              new MigrationDirectory(world.disk.path(World.DIRECTORY)).entriesIfBegun())
          .phase()
          .equals(Optional.of(Phase.STEADY));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
