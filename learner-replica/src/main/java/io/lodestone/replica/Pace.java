package io.lodestone.replica;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how far a standby goes. Immutable.
 *
 * @param delay how old a change must be, by the clock of the agent that captured it
 * @param limit the revision at which the standby is paused, or will be. It overrides the delay
 */
@NullMarked
record Pace(Duration delay, OptionalLong limit) {
  static final Pace NEWEST = new Pace(Duration.ZERO, OptionalLong.empty());

  Pace limitedTo(long revision) {
    return new Pace(delay, OptionalLong.of(revision));
  }

  Pace unlimited() {
    return new Pace(delay, OptionalLong.empty());
  }

  /** Returns whether a copy at {@code revision} has to stay there. */
  boolean stopsAt(long revision) {
    return limit.isPresent() && revision >= limit.getAsLong();
  }

  /** The latest time whose changes are due at {@code now}. */
  Instant horizon(Instant now) {
    return delay.isZero() || limit.isPresent() ? Instant.MAX : now.minus(delay);
  }
}
