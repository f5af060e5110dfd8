package io.lodestone.etcdfile.wal;

import java.nio.file.Path;

/**
 * The place in a WAL from which no record can be read. Immutable.
 *
 * @param offset where the next record would begin in {@code segment}
 */
record WalEnd(Path segment, long offset, Cause cause) {

  /** What is found in the place of a record. */
  enum Cause {
    END_OF_FILE("is missing"),
    ZEROS("has zeros instead of a length"),
    CUT("extends beyond the end of the file"),
    UNWRITTEN_SECTOR("has a sector of zeros"),
    WRONG_CHECKSUM("has a wrong checksum"),
    TOO_LONG("claims more bytes than a record can have");

    private final String description;

    Cause(String description) {
      this.description = description;
    }

    /** Whether a crash during a write can leave this. */
    boolean mayBeTorn() {
      return this != WRONG_CHECKSUM && this != TOO_LONG;
    }
  }

  String description() {
    return segment + ": the record at byte offset " + offset + " " + cause.description;
  }
}
