package io.lodestone.repository.resolve;

import io.lodestone.repository.chain.Lineage;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A point of a backup that a person is likely to want back. Immutable.
 *
 * @param at when that revision was the cluster's newest
 * @param description what makes it matter, as in "before 120 keys below /config/ were deleted"
 */
@NullMarked
public record RecoveryMoment(
    Kind kind, Lineage lineage, long revision, Instant at, String description) {
  /** Why a point matters. */
  public enum Kind {
    NEWEST,
    BEFORE_MASS_DELETION,
    /** The last revision before the cluster came back with less data. */
    BEFORE_LOSS,
    MARK
  }
}
