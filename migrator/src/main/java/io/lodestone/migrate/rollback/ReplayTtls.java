package io.lodestone.migrate.rollback;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.cluster.LeaseBatch;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.lockstep.GrantedTtls;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the TTLs of the leases that a rollback grants at the source. An expiry there would spoil
 * the replay, so a lease that is over at the destination gets no TTL of its own, but the replay's
 * long default. Thread-safe.
 */
final class ReplayTtls implements GrantedTtls {
  /** Longer leases survive a stall of the source. */
  private static final long SHORT_TTL_SECONDS = 10;

  private final LeaseCalls destination;
  private final Set<LeaseId> expired = ConcurrentHashMap.newKeySet();
  private volatile Map<LeaseId, OptionalLong> prefetched = Map.of();
  private volatile Set<LeaseId> listed = Set.of();

  ReplayTtls(EtcdConnection destination) {
    this.destination = new LeaseCalls(destination);
  }

  /** Reads these leases' TTLs before writers wait. */
  void prefetch(Set<LeaseId> leases) throws InterruptedException {
    prefetched = LeaseBatch.map(leases, destination::grantedTtl);
  }

  /** Sets the leases that the fenced destination has. */
  void limitTo(Set<LeaseId> leases) {
    listed = leases;
  }

  @Override
  public OptionalLong seconds(LeaseId lease) {
    if (!listed.contains(lease)) {
      return OptionalLong.empty();
    }
    OptionalLong known = prefetched.getOrDefault(lease, OptionalLong.empty());
    if (known.orElse(0) >= SHORT_TTL_SECONDS) {
      return known;
    }
    LeaseTimeToLiveResponse now = destination.describe(lease);
    if (now.getTTL() < 0) {
      expired.add(lease);
      return OptionalLong.empty();
    }
    return OptionalLong.of(now.getGrantedTTL());
  }

  /** Those that got the default because they had run out behind the destination's fence. */
  Set<LeaseId> expired() {
    return Set.copyOf(expired);
  }
}
