package io.lodestone.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SeedsTest {
  private static void failSometimes(Simulation simulation) {
    simulation.trace("last words");
    assertThat(simulation.random().nextInt(10)).isNotZero();
  }

  @Test
  void reportsLowestFailingSeedWithTrace() {
    List<Long> failing = new ArrayList<>();
    for (long seed = 5; seed < 105; seed++) {
      Seeds.firstFailing(seed, 1, SeedsTest::failSometimes).ifPresent(failing::add);
    }

    assertThat(Seeds.firstFailing(5, 100, SeedsTest::failSometimes)).hasValue(failing.get(0));
    assertThatThrownBy(() -> Seeds.run(5, 100, SeedsTest::failSometimes))
        .hasMessageStartingWith("seed %d failed (%d of 100 seeds", failing.get(0), failing.size())
        .hasMessageEndingWith("last words");
  }

  @Test
  void runsEverySeedOnce() {
    AtomicInteger runs = new AtomicInteger();

    Seeds.run(0, 50, simulation -> runs.incrementAndGet());

    assertThat(runs).hasValue(50);
  }
}
