package io.lodestone.migrate.rollback;

import com.google.common.collect.Maps;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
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
  private final LeaseReader reader;
  private final Set<LeaseId> expired = ConcurrentHashMap.newKeySet();
  private volatile Map<LeaseId, Long> prefetched = Map.of();
  private volatile Set<LeaseId> listed = Set.of();

  ReplayTtls(EtcdConnection destination) {
    this.destination = new LeaseCalls(destination);
    this.reader = new LeaseReader(destination);
  }

  /** Reads these leases' TTLs before writers wait. */
  void prefetch(Set<LeaseId> leases) throws InterruptedException {
    prefetched =
        Map.copyOf(
            Maps.transformValues(reader.read(leases), LeaseTimeToLiveResponse::getGrantedTTL));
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
    long known = prefetched.getOrDefault(lease, 0L);
    if (known >= SHORT_TTL_SECONDS) {
      return OptionalLong.of(known);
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
