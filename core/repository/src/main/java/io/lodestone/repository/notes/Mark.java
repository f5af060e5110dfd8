package io.lodestone.repository.notes;

import java.time.Instant;
import java.util.Optional;

/**
 * A revision that a user has asked to keep, whatever the retention policy says. Immutable.
 *
 * @param markedAt the time of the mark, by the clock of the machine that has set it
 * @param until when the mark of a mass deletion runs out; empty for a person's mark
 */
public record Mark(long revision, Instant markedAt, Optional<Instant> until) {
  /** A mark that stays until a person removes it. */
  public Mark(long revision, Instant markedAt) {
    this(revision, markedAt, Optional.empty());
  }

  /** Whether the mark no longer keeps its revision. */
  public boolean hasRunOut(Instant now) {
    return until.filter(now::isAfter).isPresent();
  }
}
