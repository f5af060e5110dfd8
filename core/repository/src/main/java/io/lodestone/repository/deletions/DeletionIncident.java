package io.lodestone.repository.deletions;

import java.time.Instant;
import java.util.Objects;

/**
 * A mass deletion in a lineage. Immutable.
 *
 * @param revision the last revision that it has not touched
 * @param at when it began; earlier builds recorded when it was detected
 * @param description what happened, as in "the namespace shop was deleted"
 */
public record DeletionIncident(long revision, Instant at, String description) {
  public DeletionIncident {
    Objects.requireNonNull(at);
    Objects.requireNonNull(description);
  }
}
