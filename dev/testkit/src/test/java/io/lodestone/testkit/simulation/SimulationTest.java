package io.lodestone.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.concurrent.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SimulationTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedProcess process = simulation.newProcess("process");
  private final List<String> seen = new ArrayList<>();

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void repeatsRunOfSameSeed() {
    assertThat(traceOf(7)).isEqualTo(traceOf(7)).isNotEqualTo(traceOf(8));
  }

  private static List<String> traceOf(long seed) {
    try (Simulation world = new Simulation(seed)) {
      for (String name : List.of("a", "b", "c")) {
        SimulatedProcess member = world.newProcess(name);
        member.repeat("inline", SECOND, () -> world.trace(name + " inline"));
        member.repeatBlocking("blocking", SECOND, () -> world.trace(name + " blocking"));
      }
      world.runFor(MINUTE);
      return world.trace();
    }
  }

  @Test
  void stopsAtConditionOrLimit() {
    process.start(() -> process.sleep(MINUTE));

    assertThat(simulation.runUntil(() -> !process.isRunning(), SECOND)).isFalse();
    assertThat(simulation.nanoTime()).isEqualTo(SECOND.toNanos());
    assertThat(simulation.runUntil(() -> !process.isRunning(), MINUTE)).isTrue();
    assertThat(simulation.nanoTime()).isEqualTo(MINUTE.toNanos());
  }

  @Test
  void hidesFailedCheckFromCodeUnderTest() {
    AssertionError broken = new AssertionError("broken");
    simulation.afterEachStep(
        () -> {
          if (!seen.isEmpty()) {
            throw broken;
          }
        });
    process.start(
        () -> {
          seen.add("before");
          assertThatThrownBy(process::step).isInstanceOf(ProcessKilled.class);
          seen.add("caught");
          process.step();
          seen.add("after");
        });

    assertThatThrownBy(() -> simulation.runFor(SECOND)).isSameAs(broken);
    assertThat(seen).containsExactly("before", "caught");
  }

  @Test
  void failsOnExceptionFromRepeatedTask() {
    process.repeatBlocking(
        "task",
        SECOND,
        () -> {
          throw new IllegalStateException("broken");
        });

    assertThatThrownBy(() -> simulation.runFor(SECOND)).hasMessage("broken");
  }

  @Test
  void failsIfTimeStandsStill() {
    process.repeat("task", Duration.ZERO, () -> {});

    assertThatThrownBy(() -> simulation.runFor(SECOND)).hasMessageContaining("stands still");
  }

  @Test
  void deniesStepsToFinallyBlockOfKilledProcess() {
    process.start(
        () -> {
          try {
            process.sleep(MINUTE);
          } finally {
            seen.add("unwinding");
            process.step();
            seen.add("effect");
          }
        });
    simulation.after(SECOND, process::kill);

    simulation.runFor(SECOND);

    assertThat(seen).containsExactly("unwinding");
    assertThat(process.wasKilled()).isTrue();
    assertThat(process.failure()).isEmpty();
  }

  @Test
  void killsAtChosenStepOfInlineTask() {
    process.start(() -> process.sleep(MINUTE));
    process.repeat(
        "task",
        SECOND,
        () -> {
          process.step();
          seen.add("effect");
        });
    process.killAtStep(3);

    simulation.runFor(MINUTE);

    assertThat(seen).hasSize(2);
    assertThat(process.wasKilled()).isTrue();
  }

  @Test
  void endsTasksAndEventsWhenWorkThrows() {
    IOException failure = new IOException("broken");
    process.start(
        () -> {
          process.repeatBlocking("task", SECOND, () -> seen.add("task"));
          process.after(SECOND, () -> seen.add("event"));
          throw failure;
        });

    simulation.runFor(MINUTE);

    assertThat(seen).isEmpty();
    assertThat(process.failure()).containsSame(failure);
    assertThat(process.wasKilled()).isFalse();
  }

  @Test
  void interruptsAndAwaitsClosedRepetition() {
    process.start(
        () -> {
          Scheduler.Repetition repetition =
              process.repeatBlocking(
                  "task",
                  SECOND,
                  () -> {
                    try {
                      process.sleep(MINUTE);
                    } finally {
                      process.sleep(SECOND);
                    }
                  });
          process.sleep(SECOND);
          repetition.close();
          simulation.trace("closed");
        });

    simulation.runFor(MINUTE);

    assertThat(simulation.trace()).containsExactly("   2.000000 closed");
  }

  @Test
  void oversleepsOnlyShortSleeps() {
    simulation.oversleep(10);

    assertThat(simulation.sleepNanos(Duration.ofMillis(500)))
        .isBetween(500_000_001L, 5_000_000_000L);
    assertThat(simulation.sleepNanos(SECOND)).isEqualTo(SECOND.toNanos());
  }

  @Test
  void unwindsThreadsAtClose() {
    process.start(
        () -> {
          try {
            process.sleep(MINUTE);
          } finally {
            seen.add("unwound");
          }
        });
    simulation.runFor(SECOND);

    simulation.close();

    assertThat(seen).containsExactly("unwound");
  }
}
