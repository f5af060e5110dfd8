package io.lodestone.cli.option;

import io.lodestone.repository.source.RecoveryTarget;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * A point in a cluster's history, as people name it: by a revision, by a time, or as the point
 * before an incident. Immutable.
 */
public record PointInTime(RecoveryTarget target) {

  /** See {@link RecoveryTarget#parse}. */
  public static PointInTime parse(String text, Function<String, Instant> times) {
    return new PointInTime(RecoveryTarget.parse(text, times));
  }

  /** The point, or else the newest state. */
  public static RecoveryTarget target(Optional<PointInTime> point) {
    return point.map(PointInTime::target).orElse(RecoveryTarget.NEWEST);
  }
}
