package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The point that a person asks for: a revision, a time, or with neither the newest state.
 * Immutable.
 */
public record RecoveryTarget(OptionalLong revision, Optional<Instant> time) {

  public static final RecoveryTarget NEWEST =
      new RecoveryTarget(OptionalLong.empty(), Optional.empty());

  public RecoveryTarget {
    if (revision.isPresent() && time.isPresent()) {
      throw new IllegalArgumentException("both revision " + revision + " and time " + time);
    }
  }

  public static RecoveryTarget of(long revision) {
    return new RecoveryTarget(OptionalLong.of(revision), Optional.empty());
  }

  public static RecoveryTarget of(Instant time) {
    return new RecoveryTarget(OptionalLong.empty(), Optional.of(time));
  }

  /**
   * Fails if {@code time} is in the future, by more than clocks differ. Such a time is usually in
   * the wrong time zone, and the newest state is then the one after the accident.
   */
  public static void requirePast(Instant time, Instant now) {
    if (Duration.between(now, time).compareTo(RepositorySource.CLOCKS_APART) > 0) {
      throw new LodestoneException(
          "the time "
              + time
              + " is in the future: it is "
              + now.truncatedTo(ChronoUnit.SECONDS)
              + " now",
          "check the time zone, and write it with the time, as in 2026-11-01T14:00:00+02:00. For the newest state, give no time");
    }
  }
}
