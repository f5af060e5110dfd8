package io.lodestone.repository;

import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.WriterStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How far a lineage's backup reaches, and who writes it. Immutable.
 *
 * @param revision the last complete revision
 * @param at the last time at which the cluster had no later revision
 */
public record LogTail(long revision, Instant at, Optional<WriterStatus> writer) {
  /** An agent stores the time every ten seconds, also if nothing has changed. */
  private static final Duration USUAL_LAG = Duration.ofSeconds(15);

  /** Says how far the backup reaches, if it may be well behind its cluster. */
  public Optional<String> describeLag(Instant now) {
    return Duration.between(at, now).compareTo(USUAL_LAG) <= 0
        ? Optional.empty()
        : Optional.of(
            "the backup ends at revision "
                + revision
                + ", "
                + Quantities.age(at, now)
                + "; it does not have later changes");
  }
}
