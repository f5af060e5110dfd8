package io.lodestone.restore.recover;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.StartingMember;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

final class SimulatedMemberTest extends MemberContract {
  private final Simulation simulation = new Simulation(0);
  private final SimulatedWorld world = new SimulatedWorld(simulation, 3);
  private final SimulatedProcess process = simulation.newProcess("test");

  @Override
  public List<Machine> startCluster() throws Exception {
    world.found(1, world.sites.get(0), ModelData.EMPTY).write(world.nextNumber());
    world.settle();
    return world.sites.get(0).stream().map(machine -> machine.seenBy(process)).toList();
  }

  @Override
  public Environment environment() {
    return new SimulatedEnvironment(world, process, Duration.ZERO);
  }

  private SimulatedMachine machine(int index) {
    return world.sites.get(0).get(index);
  }

  @Override
  public StartingMember starting(int index) {
    return new SimulatedStart(world, machine(index));
  }

  @Override
  public void addUser(int index) {
    world.clusters.get(0).changeUsers();
    world.settle();
  }

  @Override
  public ThrowingRunnable checkpoint(int index) {
    return machine(index).lastWritten().checkpoint()::run;
  }

  @Override
  public boolean isRunning(int index) {
    return machine(index).running().isPresent();
  }
}
