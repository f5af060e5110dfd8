package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The point that a person asks for: a revision, a time, the point before an incident, or with none
 * of these the newest state. Immutable.
 *
 * @param before the kind of incident, of which the last one is meant
 */
public record RecoveryTarget(
    OptionalLong revision, Optional<Instant> time, Optional<Incident> before) {
  /** What a repository can find in its history. */
  public enum Incident {
    MASS_DELETION,
    /** The cluster came back with less data. */
    LOSS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  public static final RecoveryTarget NEWEST =
      new RecoveryTarget(OptionalLong.empty(), Optional.empty());

  public RecoveryTarget {
    if (revision.isPresent() && time.isPresent()) {
      throw new IllegalArgumentException("both revision " + revision + " and time " + time);
    }
    if (before.isPresent() && (revision.isPresent() || time.isPresent())) {
      throw new IllegalArgumentException("both a point and " + before);
    }
  }

  public RecoveryTarget(OptionalLong revision, Optional<Instant> time) {
    this(revision, time, Optional.empty());
  }

  /** The point before the last incident of this kind. Only a repository knows it. */
  public static RecoveryTarget beforeLast(Incident incident) {
    return new RecoveryTarget(OptionalLong.empty(), Optional.empty(), Optional.of(incident));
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
