package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import io.lodestone.console.text.Formats;

/**
 * How much a key or a folder holds. Immutable.
 *
 * @param keys 1 for a key
 * @param bytes the size of the values
 * @param preview the beginning of a key's value; empty for folders, Secrets, and keys that were
 *     read from the backup
 */
public record EntryDetails(
    ByteString path, long keys, long bytes, Precision precision, String preview) {
  /** How far the numbers can be trusted. */
  public enum Precision {
    EXACT,
    /** The count is exact, and the size is extrapolated from the first keys. */
    ESTIMATED,
    /** The count is exact, and the size is that of the first keys only. */
    PARTIAL,
    /** Both numbers cover the first keys only. */
    AT_LEAST
  }

  public String count() {
    return Formats.number(keys)
        + (precision == Precision.AT_LEAST ? "+" : "")
        + (keys == 1 ? " key" : " keys");
  }

  public String size() {
    String size = Formats.bytes((double) bytes);
    return switch (precision) {
      case EXACT -> size;
      case ESTIMATED -> "about " + size;
      case PARTIAL, AT_LEAST -> "over " + size;
    };
  }
}
