package io.lodestone.cli.option;

import io.lodestone.repository.RecoveryTarget;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * A point in a cluster's history, as people name it: by a revision or by a time. Immutable.
 *
 * @param time the time; empty if the point is a revision
 */
public record PointInTime(long revision, Optional<Instant> time) {
  /**
   * Reads a number as a revision, anything else as a time.
   *
   * @param times reads a time
   */
  public static PointInTime parse(String text, Function<String, Instant> times) {
    Optional<Long> revision = Numbers.parse(text);
    if (revision.filter(number -> number < 0).isPresent()) {
      throw new InvalidConfigException(
          "'" + text + "' is no revision", "revisions count from 1; a time is '10 minutes ago'");
    }
    return revision.isPresent()
        ? new PointInTime(revision.get(), Optional.empty())
        : new PointInTime(0, Optional.of(times.apply(text)));
  }

  public RecoveryTarget target() {
    return time.map(RecoveryTarget::of).orElseGet(() -> RecoveryTarget.of(revision));
  }

  /** The point, or else the newest state. */
  public static RecoveryTarget target(Optional<PointInTime> point) {
    return point.map(PointInTime::target).orElse(RecoveryTarget.NEWEST);
  }
}
