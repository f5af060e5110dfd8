package io.lodestone.revisions.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.Map;

/**
 * The leases that a source has recorded.
 *
 * @param atPoint those of the restored point
 * @param later those of the newest state; it may lack the ones of the point
 */
record KnownLeases(
    Map<LeaseId, LeaseState> atPoint, Map<LeaseId, LeaseState> later, LeaseRules rules) {
  /** The point may have only a substitute for a lease that was recorded later. */
  long ttlSeconds(LeaseId id) {
    return later
        .getOrDefault(id, atPoint.getOrDefault(id, rules.substituteFor(id)))
        .grantedTtlSeconds();
  }
}
