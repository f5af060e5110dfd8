package io.lodestone.repository;

import java.time.Instant;
import java.util.Optional;

/**
 * A revision that a user has asked to keep, whatever the retention policy says. Immutable.
 *
 * @param markedAt the time of the mark, by the clock of the machine that has set it
 * @param until when an agent may remove a mark that it has set before a mass deletion; empty for a
 *     person's mark
 */
public record Mark(long revision, Instant markedAt, Optional<Instant> until) {
  /** A mark that stays until a person removes it. */
  public Mark(long revision, Instant markedAt) {
    this(revision, markedAt, Optional.empty());
  }
}
