package io.lodestone.migrate.simulation;

import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Plans a replacement of members after earlier commands, on machines that may be in use. */
@NullMarked
public final class ReplacementPlanScenario implements Consumer<Simulation> {
  final PlanInvariant invariant = new PlanInvariant();

  @Override
  public void accept(Simulation simulation) {
    ReplacementWorld world = new ReplacementWorld(simulation);
    Operator operator = new Operator(simulation, world::control);
    if (world.oneIn(4)) {
      String machine = world.newNames.get(simulation.random().nextInt(world.newNames.size()));
      simulation.trace(machine + " has another member's files");
      world.states.put(
          new MachineChange(Kind.START_MEMBER, machine), ReplacementWorld.State.HALFWAY);
    } else {
      for (int count = simulation.random().nextInt(3); count > 0; count--) {
        Operator.Invocation earlier = operator.start(world.oneIn(3) ? Command.ABORT : Command.RUN);
        earlier.process.killAtStep(1 + simulation.random().nextInt(world.oneIn(2) ? 10 : 100));
        simulation.runFor(world.upToSeconds(5));
      }
      List.copyOf(operator.running()).forEach(earlier -> earlier.process.kill());
      simulation.runFor(Duration.ofSeconds(15));
    }
    boolean unused =
        invariant.planAndRun(
            simulation,
            world::control,
            operator,
            () -> MigrationState.of(world.journal()).phase().equals(Optional.of(Phase.STEADY)));
  }
}
