package io.lodestone.repository.contents;

import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * The difference of one key between two points in a backup. Immutable.
 *
 * @param before the key at the first point; empty if it did not exist
 * @param after the key at the second point; empty if it was deleted
 */
public record KeyChange(ByteString key, Optional<KeyVersion> before, Optional<KeyVersion> after) {

  /** What happened to a key. */
  public enum Kind {
    ADDED,
    CHANGED,
    DELETED
  }

  public Kind kind() {
    if (before.isEmpty()) {
      return Kind.ADDED;
    }
    return after.isEmpty() ? Kind.DELETED : Kind.CHANGED;
  }
}
