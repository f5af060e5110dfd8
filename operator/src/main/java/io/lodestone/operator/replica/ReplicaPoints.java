package io.lodestone.operator.replica;

import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.settings.Times;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.jspecify.annotations.NullMarked;

/** Reads the points that the spec of a standby names. Times without a zone are UTC. */
@NullMarked
final class ReplicaPoints {
  private ReplicaPoints() {}

  /**
   * @param now from which "10 minutes ago" counts
   */
  static RecoveryTarget parse(String text, Instant now) {
    return RecoveryTarget.parse(text, new Times(Clock.fixed(now, ZoneOffset.UTC))::parse);
  }

  /** Returns the point as a flag's value that means the same whenever a pod starts. */
  static String fixed(String text, Instant now) {
    return parse(text, now).time().map(Instant::toString).orElse(text.strip());
  }
}
