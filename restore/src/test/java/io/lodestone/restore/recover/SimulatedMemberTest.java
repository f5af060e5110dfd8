package io.lodestone.restore.recover;

import io.lodestone.restore.machine.Machine;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;

final class SimulatedMemberTest extends MemberContract {
  private final Simulation simulation = new Simulation(0);
  private final SimulatedWorld world = new SimulatedWorld(simulation, 3);
  private final SimulatedProcess process = simulation.newProcess("test");

  @Override
  List<Machine> startCluster() throws Exception {
    world.found(1, world.sites.get(0), ModelData.EMPTY).write(world.nextNumber());
    world.settle();
    return world.sites.get(0).stream().map(machine -> machine.seenBy(process)).toList();
  }

  @Override
  Environment environment() {
    return new SimulatedEnvironment(world, process, Duration.ZERO);
  }
}
