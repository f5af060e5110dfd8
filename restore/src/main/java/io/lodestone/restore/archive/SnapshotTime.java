package io.lodestone.restore.archive;

import java.time.Instant;

/**
 * When a snapshot was taken, as far as that is known: a snapshot does not record it. Immutable.
 *
 * @param basis what the time was read from
 */
public record SnapshotTime(Instant at, Basis basis) {
  /** What a time was read from, the most reliable first. */
  public enum Basis {
    /** The name of the file, of its folder, or of its entry in an archive. */
    NAME,
    /** The time that an archive has recorded for the entry. */
    ENTRY,
    /** The time at which the file or the object was last written. */
    FILE,
    /** Nothing: this is the time at which the snapshot was read. */
    NONE
  }
}
