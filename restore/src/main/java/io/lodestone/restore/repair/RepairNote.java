package io.lodestone.restore.repair;

import java.time.Instant;
import java.util.Objects;

/**
 * Reports an automatic repair. It is kept with the lineage that is in use when it is stored.
 * Immutable.
 *
 * @param text what was found, what was done, and what was lost
 */
public record RepairNote(Instant at, String text) {
  /** The name of the series among a lineage's notes. */
  public static final String SERIES = "repairs";

  public RepairNote {
    Objects.requireNonNull(at);
    Objects.requireNonNull(text);
  }
}
