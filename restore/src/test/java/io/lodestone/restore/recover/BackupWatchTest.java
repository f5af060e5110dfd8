package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.point.LogTail;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An agent stores a mark every ten seconds, the next one four seconds into the watch. */
@NullMarked
final class BackupWatchTest {
  @ParameterizedTest(name = "{4}")
  @CsvSource({
    "99, 0, true, 14, the cluster lives",
    "99, 60, true, 14, it lives and the agent's clock is ahead",
    "99, -10, true, 24, it lives and the agent's clock is behind",
    "0, 0, false, 14, it was lost after the last mark",
    "1, -5, false, 24, the agent stores one more mark from before the loss",
    "1, 60, false, 24, it does so with a clock that is ahead",
    "0, -30, false, 0, the loss is half a minute old"
  })
  void tellsLivingClusterFromRecentLoss(
      int furtherMarks, int clockErrorSeconds, boolean lives, int seconds, String description) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedProcess process = simulation.newProcess("recover");
      Instant begun = simulation.now();
      BackupWatch.End end =
          () -> {
            long elapsed = Duration.between(begun, simulation.now()).toSeconds();
            long marks = Math.min(furtherMarks, (elapsed + 6) / 10);
            Instant at = begun.plusSeconds(10 * marks - 6 + clockErrorSeconds);
            WriterStatus agent = new WriterStatus(WriterIdentity.here("agent"), 1, at, 1, false);
            return Optional.of(new LogTail(2, at, Optional.of(agent)));
          };
      AtomicBoolean confirmed = new AtomicBoolean();

      process.start(() -> confirmed.set(new BackupWatch(process, end).isConfirmed(() -> {})));

      assertThat(simulation.runUntil(() -> !process.isRunning(), Duration.ofMinutes(5))).isTrue();
      assertThat(process.failure()).isEmpty();
      assertThat(confirmed.get()).isEqualTo(lives);
      assertThat(Duration.between(begun, simulation.now()).toSeconds())
          .isLessThanOrEqualTo(seconds);
    }
  }
}
