package io.lodestone.restore.recover;

import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * One seed of the simulation with automatic repairs. Public, so that edited code can be run with
 * it.
 */
public final class RepairScenario implements Consumer<Simulation> {
  @Override
  public void accept(Simulation simulation) {
    try {
      new EventSequence(simulation).runWithRepairs();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
