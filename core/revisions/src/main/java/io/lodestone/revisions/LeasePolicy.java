package io.lodestone.revisions;

import io.lodestone.revisions.StreamItem.LeaseState;

/**
 * Determines how long leases live in a newly written store. A policy sets only the remaining TTL
 * that is stored for each lease. The granted TTL of a lease never changes.
 */
public enum LeasePolicy {
  /**
   * The TTL that remained when the source was read; the granted TTL if the source did not tell the
   * remaining one.
   */
  REMAINING {
    @Override
    public long remainingSeconds(LeaseState lease) {
      return lease.remainingTtlSeconds();
    }
  },
  /**
   * Ten years, so that nothing expires while the clients are still elsewhere. A lease's first
   * keepalive brings its granted TTL back; in etcd, only with lease checkpointing enabled.
   */
  HOLD {
    @Override
    public long remainingSeconds(LeaseState lease) {
      return HELD_SECONDS;
    }
  },
  /** The granted TTL, counted from the moment the store starts. */
  FULL {
    @Override
    public long remainingSeconds(LeaseState lease) {
      return 0;
    }
  };

  private static final long HELD_SECONDS = 315_360_000;

  /** The remaining TTL to store; 0 means the granted TTL. */
  public abstract long remainingSeconds(LeaseState lease);
}
