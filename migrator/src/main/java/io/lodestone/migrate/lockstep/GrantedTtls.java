package io.lodestone.migrate.lockstep;

import io.lodestone.api.LeaseId;
import java.util.OptionalLong;

/**
 * Finds the TTL with which the source cluster has granted a lease, so that a replay can grant the
 * lease with the same TTL on the destination.
 */
@FunctionalInterface
public interface GrantedTtls {

  /** The TTL in seconds; empty if the source no longer has the lease. */
  OptionalLong seconds(LeaseId lease);
}
