package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.testkit.simulation.Seeds;
import io.lodestone.testkit.simulation.Simulation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the real recovery, lineage and retention code through random sequences of events. Set {@code
 * lodestone.simulation.seeds} for more seeds, or {@code lodestone.simulation.seed} to repeat one.
 */
final class RecoverySimulationTest {
  private static final long SEED = Long.getLong("lodestone.simulation.seed", -1);
  private static final int SEEDS = Integer.getInteger("lodestone.simulation.seeds", 1_000);

  @Test
  @Tag("slow")
  @Tag("ci")
  void keepsInvariants() {
    RecoveryScenario scenario = new RecoveryScenario();
    Seeds.run(Math.max(0, SEED), SEED < 0 ? SEEDS : 1, scenario);
    System.out.println("recoveries: " + scenario.excuses.report());
    System.out.println("undisturbed runs after a plan: " + scenario.undisturbedRuns);
    assertThat(scenario.undisturbedRuns).hasValueGreaterThanOrEqualTo(SEED < 0 ? SEEDS / 2 : 0);
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  void keepsInvariantsWithAutomaticRepairs() {
    RepairScenario scenario = new RepairScenario();
    Seeds.run(Math.max(0, SEED), SEED < 0 ? SEEDS / 2 : 1, scenario);
    System.out.println("repairs: " + scenario.excuses.report());
  }

  /** Each of these has found a fault that the first thousand miss. */
  @ParameterizedTest
  @ValueSource(
      longs = {
        1110, 5693, 7117, 8340, 9757, 13694, 21732, 31739, 33309, 35338, 40802, 45032, 47646, 47943,
        50297, 52578, 79469, 97251, 97904
      })
  void keepsInvariantsInRareSequences(long seed) {
    Seeds.run(seed, 1, new RecoveryScenario());
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "1390, an undo is continued on a machine that has only received the old data",
    "1591, a wrong clock makes the repository ask for a lineage",
    "1705, another wrong clock does",
    "3943, an empty start follows an undo to damaged data",
    "8385, an empty start follows a clock that went back",
    "9454, a second plan has later users at the same revision",
    "18261, a plan compares the users of a survivor with the backup",
    "19399, an outage journal is stored while a recovery is interrupted"
  })
  void keepsInvariantsInRareSequencesWithRepairs(long seed, String description) {
    Seeds.run(seed, 1, new RepairScenario());
  }

  @Test
  void repeatsSeedExactly() {
    for (long seed = 0; seed < 20; seed++) {
      assertThat(trace(seed)).isEqualTo(trace(seed));
    }
  }

  private static List<String> trace(long seed) {
    try (Simulation simulation = new Simulation(seed)) {
      (seed % 2 == 0 ? new RecoveryScenario() : new RepairScenario()).accept(simulation);
      return List.copyOf(simulation.trace());
    }
  }
}
