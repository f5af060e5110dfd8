package io.lodestone.migrate.simulation;

import io.lodestone.api.LeaseId;

/**
 * The current version of a key.
 *
 * @param lease {@link #NO_LEASE} if it has none
 */
record StoredKey(String key, String value, LeaseId lease, long createRevision, long modRevision) {
  static final LeaseId NO_LEASE = new LeaseId(0);
}
