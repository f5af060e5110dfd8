package io.lodestone.console.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** How fast a counter grew between its last two readings. Confined to one thread. */
final class CounterRate {
  private Optional<Instant> lastAt = Optional.empty();
  private double last;
  private Optional<Double> perSecond = Optional.empty();

  /** Takes a reading. A counter that has gone back has no rate until the next one. */
  void add(Instant at, double count) {
    double growth = count - last;
    perSecond =
        lastAt
            .map(before -> Duration.between(before, at).toMillis())
            .filter(millis -> millis > 0 && growth >= 0)
            .map(millis -> growth * 1000 / millis);
    lastAt = Optional.of(at);
    last = count;
  }

  void reset() {
    lastAt = Optional.empty();
    perSecond = Optional.empty();
  }

  Optional<Double> perSecond() {
    return perSecond;
  }
}
