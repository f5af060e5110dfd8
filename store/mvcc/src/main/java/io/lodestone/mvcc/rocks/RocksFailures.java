package io.lodestone.mvcc.rocks;

import io.lodestone.api.CorruptDataException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Converts exceptions of RocksDB into exceptions of this program. Distinguishes damaged data, a
 * full disk and other I/O errors.
 */
final class RocksFailures {
  private RocksFailures() {}

  static RuntimeException unchecked(String what, RocksDBException e) {
    return isCorruption(e) ? corrupt(what, e) : new UncheckedIOException(io(what, e));
  }

  /**
   * Converts the failure of a write. Throws an exception if data is damaged, and returns one
   * otherwise: for a full disk, a {@link DiskFullException}.
   */
  static IOException checked(String what, RocksDBException e) {
    if (isCorruption(e)) {
      throw corrupt(what, e);
    }
    return io(what, e);
  }

  static boolean isCorruption(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
  }

  /** Whether RocksDB says only that an earlier write has failed. It has no status code for that. */
  static boolean hidesEarlierFailure(RocksDBException e) {
    return String.valueOf(e.getMessage()).contains("Writer has previous error");
  }

  private static IOException io(String what, RocksDBException e) {
    String message = what + " failed: " + e.getMessage();
    return isFullDisk(e) ? new DiskFullException(message, e) : new IOException(message, e);
  }

  private static boolean isFullDisk(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace;
  }

  private static CorruptDataException corrupt(String what, RocksDBException e) {
    return new CorruptDataException(
        what + " found damaged data: " + e.getMessage(),
        "check the disk; replace this data directory with a restore from a backup, or"
            + " with another member's data",
        e);
  }
}
