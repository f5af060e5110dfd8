package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.relocation.host.ClusterRef;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

@NullMarked
final class SimulatedHostTest extends HostContract {
  private final Simulation simulation = new Simulation(0);
  private final ReplacementWorld world = new ReplacementWorld(simulation);

  @Override
  void check(Case test) {
    try (simulation) {
      SimulatedProcess process = simulation.newProcess("contract");
      Subject subject =
          new Subject(
              new SimulatedHost(world, process, "old1"),
              new SimulatedHost(world, process, "new1"),
              new ClusterRef(List.of("http://old1:2379"), Optional.empty()),
              List.of("http://new1:2379"));
      process.start(() -> test.run(subject));
      simulation.runFor(Duration.ofMinutes(1));
      assertThat(process.isRunning()).isFalse();
      assertThat(process.failure()).isEmpty();
    }
  }

  @Override
  void removeOldMember() {
    world.forced = true;
    world.foundDown.add(new MachineChange(Kind.MOVE_API_SERVER, "old1"));
    world.states.put(
        new MachineChange(Kind.DISABLE_REPAIR, "old1"), ReplacementWorld.State.CHANGED);
    world.members.remove(world.members.endpoints().get(0), 1);
  }
}
