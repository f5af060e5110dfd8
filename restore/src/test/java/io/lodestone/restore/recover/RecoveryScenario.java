package io.lodestone.restore.recover;

import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.util.function.Consumer;

/** One seed of the simulation of recoveries. Public, so that edited code can be run with it. */
public final class RecoveryScenario implements Consumer<Simulation> {
  @Override
  public void accept(Simulation simulation) {
    try {
      new EventSequence(simulation).run();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
