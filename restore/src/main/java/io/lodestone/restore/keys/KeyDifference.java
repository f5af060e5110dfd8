package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;

/**
 * A key that differs between the source of a restore, such as a backup, and the running cluster
 * into which keys are restored. Immutable.
 *
 * @param key its name in the running cluster
 * @param selectedRevision the key's mod revision in the source; 0 if the source lacks the key
 * @param liveRevision the key's mod revision in the cluster; 0 if the cluster lacks the key
 */
public record KeyDifference(Kind kind, ByteString key, long selectedRevision, long liveRevision) {

  /** The kind of difference, which decides what a restore does. */
  public enum Kind {
    /** Only the source has the key. */
    MISSING,
    /** Both have the key, with different values. */
    CHANGED,
    /** Only the cluster has the key. */
    EXTRA,
    /** The key was attached to a lease in the source, and leases are not restored. */
    LEASED,
    /** The cluster still has the value that the undone revisions wrote. */
    UNDONE,
    /** The undone revisions created the key, and it has not changed since. */
    ADDED
  }
}
