package io.lodestone.concurrent;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
  @Test
  void everyPauseLiesWithinATenthOfItsNominalLength() {
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      int firstMillis = 1 + random.nextInt(5_000);
      int longestMillis = firstMillis + random.nextInt(600_000);
      int factor = 1 + random.nextInt(5);
      Backoff backoff =
          new Backoff(
              Duration.ofMillis(firstMillis),
              Duration.ofMillis(longestMillis),
              factor,
              () -> random.nextDouble(-1, 1));
      int failures = 0;
      for (int step = 0; step < 100; step++) {
        if (random.nextInt(30) == 0) {
          backoff.reset();
          failures = 0;
        }
        Duration nominal =
            Duration.ofMillis(
                (long) Math.min(longestMillis, firstMillis * Math.pow(factor, failures++)));
        assertThat(backoff.next())
            .as("seed %d, step %d", seed, step)
            .isBetween(nominal.minus(nominal.dividedBy(10)), nominal.plus(nominal.dividedBy(10)));
      }
    }
  }

  @Test
  void clientsThatFailTogetherPauseForDifferentTimes() {
    Stream<Duration> firstPauses =
        Stream.generate(() -> Backoff.doubling(ofSeconds(1), ofSeconds(1)).next()).limit(100);

    assertThat(firstPauses.distinct()).hasSizeGreaterThan(90);
  }

  @Test
  void withoutJitterPausesDoubleExactlyUpToTheLimit() {
    Backoff backoff = Backoff.doubling(ofSeconds(1), ofSeconds(5)).withoutJitter();

    assertThat(Stream.generate(backoff::next).limit(5))
        .containsExactly(ofSeconds(1), ofSeconds(2), ofSeconds(4), ofSeconds(5), ofSeconds(5));
  }

  @Test
  void pausesThatCannotGrowAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Backoff.doubling(ofSeconds(-1), ofSeconds(1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Backoff.doubling(ofSeconds(1), ofSeconds(-1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Backoff.exponential(ofSeconds(1), ofSeconds(2), 0));
  }
}
