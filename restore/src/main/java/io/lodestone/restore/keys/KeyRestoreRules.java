package io.lodestone.restore.keys;

import io.lodestone.restore.keys.KeyDifference.Kind;

/**
 * Says what a restore of keys into a running cluster may do. It always creates missing keys.
 * Immutable.
 *
 * @param overwrite whether to replace keys that have another value in the cluster, although the
 *     cluster's value is newer than the restored one
 * @param deleteExtra delete keys below the selected prefixes that the source does not have
 * @param grantLeases restore keys that were attached to a lease. They are attached to new leases
 *     with the granted TTL, which begins to run at once. If false, such keys are left out
 */
public record KeyRestoreRules(boolean overwrite, boolean deleteExtra, boolean grantLeases) {
  /** Creates the keys that are missing and had no lease, and changes no other. */
  public static final KeyRestoreRules MISSING_ONLY = new KeyRestoreRules(false, false, false);

  /** Whether a restore writes a key that differs in this way. */
  public boolean allow(Kind kind) {
    return switch (kind) {
      case MISSING, UNDONE, ADDED -> true;
      case CHANGED -> overwrite;
      case EXTRA -> deleteExtra;
      case LEASED -> false;
    };
  }
}
