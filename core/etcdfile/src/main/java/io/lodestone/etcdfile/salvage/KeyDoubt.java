package io.lodestone.etcdfile.salvage;

import com.google.protobuf.ByteString;

/**
 * A key whose state a salvage does not know for certain. Immutable.
 *
 * @param revision of its last change that was found
 */
public record KeyDoubt(ByteString key, long revision, Kind kind) {
  /** What is known of the key. */
  public enum Kind {
    /** It is restored, but a missing revision may have changed or deleted it. */
    MAY_BE_STALE,
    /** It is left out, since its value is damaged. */
    VALUE_LOST,
    /** It is left out, since it was deleted or changed in a missing revision. */
    OUTDATED,
    /** Its last change is known only from a snapshot that fails its checksum. */
    MAY_BE_ALTERED
  }
}
