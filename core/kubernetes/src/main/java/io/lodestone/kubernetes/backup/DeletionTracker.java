package io.lodestone.kubernetes.backup;

import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.KubernetesRelease;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;

/**
 * Follows the versions of one key, oldest first, and tells which of them set {@code
 * deletionTimestamp}. What belongs to an object is deleted from then on, long before its key is.
 * Confined to one thread.
 */
public final class DeletionTracker {
  private final KeyLayout layout;
  private final StorageCodec codec;
  private long lastVersion;
  private boolean terminating;

  /** What a version says of a deletion. */
  public enum DeletionMark {
    NONE,
    /** This version has set the timestamp. */
    BEGINS,
    /** This is the first version with the timestamp, but the backup lacks the one before it. */
    UNDER_WAY
  }

  DeletionTracker(KeyLayout layout, StorageCodec codec) {
    this.layout = layout;
    this.codec = codec;
  }

  /** Takes the next version. The row of a deletion has only the key. */
  public DeletionMark next(KeyValue row) {
    boolean follows = row.getVersion() == lastVersion + 1;
    boolean wasTerminating = terminating;
    lastVersion = row.getVersion();
    terminating = isTerminating(row);
    if (!terminating || wasTerminating) {
      return DeletionMark.NONE;
    }
    return follows ? DeletionMark.BEGINS : DeletionMark.UNDER_WAY;
  }

  private boolean isTerminating(KeyValue row) {
    return layout
        .parse(row.getKey())
        .flatMap(ref -> codec.decode(row.getKey(), row.getValue(), KubernetesRelease.NEWEST))
        .filter(value -> value.object().path("metadata").hasNonNull("deletionTimestamp"))
        .isPresent();
  }
}
