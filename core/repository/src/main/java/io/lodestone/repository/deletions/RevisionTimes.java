package io.lodestone.repository.deletions;

import java.time.Instant;

/** Tells how recent a revision is. */
public interface RevisionTimes {
  /** Returns whether a revision was written after {@code time}; false if that is unknown. */
  boolean isAfter(long revision, Instant time);
}
