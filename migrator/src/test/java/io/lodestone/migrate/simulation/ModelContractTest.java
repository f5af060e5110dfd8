package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the contract on {@link SimulatedEtcd}, with several seeds. */
final class ModelContractTest extends ClusterContract {
  private static final int SEEDS = 20;

  @TestFactory
  Stream<DynamicTest> meetsContract() {
    return cases().stream().map(one -> DynamicTest.dynamicTest(one.name(), () -> run(one)));
  }

  private static void run(Case one) {
    for (long seed = 0; seed < SEEDS; seed++) {
      try (Simulation simulation = new Simulation(seed)) {
        SimulatedProcess process = simulation.newProcess("test");
        process.start(() -> one.steps().run(new ModelSubject(simulation, process, one.settings())));
        assertThat(simulation.runUntil(() -> !process.isRunning(), Duration.ofMinutes(5))).isTrue();
        if (process.failure().isPresent()) {
          throw new AssertionError("seed " + seed, process.failure().get());
        }
      }
    }
  }
}
