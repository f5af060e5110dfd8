package io.lodestone.migrate.lockstep;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leases of the destination cluster equal to those of the source cluster. This must not
 * change the destination's revision, so a lease is revoked only when it has no keys.
 *
 * <p>Leases that the destination has from the source's snapshot have a TTL of years, so that they
 * do not expire while their clients still use the source. The first keepalive of a client restores
 * the granted TTL. Leases that are granted later have their granted TTL, and are kept alive by this
 * class. Confined to the replaying thread.
 */
final class ReplayedLeases implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayedLeases.class);
  private static final long FALLBACK_TTL_SECONDS = 60;
  private static final long SETTLE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(30);

  private final EtcdConnection destination;
  private final GrantedTtls source;
  private final RetryingCalls calls;
  private final ReplayDirection direction;
  private final LeaseKeepAlive keeper;
  private final Set<LeaseId> known = new HashSet<>();
  private final Set<LeaseId> keptAlive = new HashSet<>();

  /** Leases that have ended at the source, but still have keys on the destination. */
  private final Set<LeaseId> ending = new LinkedHashSet<>();

  private long settledNanos = System.nanoTime();

  ReplayedLeases(
      EtcdConnection destination,
      GrantedTtls source,
      RetryingCalls calls,
      ReplayDirection direction) {
    this.direction = direction;
    this.destination = destination;
    this.source = source;
    this.calls = calls;
    this.keeper = new LeaseKeepAlive(destination);
  }

  /** Reads the destination's leases, and begins to renew those that need it. */
  void load() throws InterruptedException {
    for (LeaseId lease : destination.leases()) {
      LeaseTimeToLiveResponse found = timeToLive(lease);
      known.add(lease);
      if (isHeld(found)) {
        keptAlive.add(lease);
      } else if (found.getTTL() >= 0) {
        keeper.keep(lease, found.getGrantedTTL());
      }
    }
    if (!keptAlive.isEmpty()) {
      warnUnlessReleasable(keptAlive.iterator().next());
    }
    keeper.start();
  }

  /** The same with a single request, for a time at which writers wait. It renews every lease. */
  void loadIds() {
    for (LeaseId lease : destination.leases()) {
      known.add(lease);
      keeper.keep(lease);
    }
    keeper.start();
  }

  /**
   * Warns if a renewal does not restore the granted TTL. Without lease checkpointing, etcd renews a
   * lease to the years that it has left.
   */
  private void warnUnlessReleasable(LeaseId lease) throws InterruptedException {
    keeper.renewOnce(Set.of(lease), RENEWAL_TIMEOUT);
    LeaseTimeToLiveResponse renewed = timeToLive(lease);
    if (isHeld(renewed)) {
      LOG.atWarn()
          .addKeyValue(
              "hint",
              "restart its members with --experimental-enable-lease-checkpoint (from 3.7 on,"
                  + " --feature-gates=LeaseCheckpoint=true), which also helps after the cutover")
          .log(
              direction.target()
                  + " does not checkpoint leases, so the leases of dead clients would never expire");
      return;
    }
    keptAlive.remove(lease);
    keeper.keep(lease, renewed.getGrantedTTL());
  }

  /** A new leader adds seconds to every lease, which must be renewed all the same. */
  private static boolean isHeld(LeaseTimeToLiveResponse lease) {
    return lease.getTTL() - lease.getGrantedTTL() > LeaseKeepAlive.HELD_SECONDS;
  }

  private LeaseTimeToLiveResponse timeToLive(LeaseId lease) throws InterruptedException {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(lease.value()).setKeys(true).build();
    return calls.insist(() -> destination.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request));
  }

  /** Whether a key may be attached to {@code lease} now. */
  boolean knows(LeaseId lease) {
    return lease.value() == 0 || known.contains(lease);
  }

  /** Grants {@code lease} if it is missing, since a key will be attached to it. */
  void require(LeaseId lease) throws InterruptedException {
    if (!knows(lease)) {
      grant(lease, source.seconds(lease).orElse(FALLBACK_TTL_SECONDS));
    }
  }

  /** Called when the source has {@code lease}. Grants it if it is missing. */
  void granted(LeaseId lease, long ttlSeconds) throws InterruptedException {
    ending.remove(lease);
    if (!known.contains(lease)) {
      grant(lease, ttlSeconds);
    }
  }

  private void grant(LeaseId lease, long ttlSeconds) throws InterruptedException {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(lease.value()).setTTL(ttlSeconds).build();
    calls.insist(
        ErrorCode.LEASE_EXISTS, () -> destination.write(LeaseGrpc.getLeaseGrantMethod(), request));
    known.add(lease);
    keeper.keep(lease, ttlSeconds);
  }

  /**
   * Called when the source no longer has {@code lease}. The deletion of its keys may still follow.
   */
  void removed(LeaseId lease) {
    if (known.contains(lease)) {
      ending.add(lease);
    }
  }

  /** Called when the source has exactly these leases, with their granted TTLs in seconds. */
  void become(Map<LeaseId, Long> live) throws InterruptedException {
    for (Map.Entry<LeaseId, Long> lease : live.entrySet()) {
      granted(lease.getKey(), lease.getValue());
    }
    known.stream().filter(lease -> !live.containsKey(lease)).forEach(ending::add);
  }

  /** Revokes ended leases that have no keys, at most once a second. */
  void settleIfDue() throws InterruptedException {
    if (!ending.isEmpty() && System.nanoTime() - settledNanos > SETTLE_EVERY_NANOS) {
      settledNanos = System.nanoTime();
      for (LeaseId lease : List.copyOf(ending)) {
        revokeIfEmpty(lease);
      }
    }
  }

  private boolean revokeIfEmpty(LeaseId lease) throws InterruptedException {
    if (timeToLive(lease).getKeysCount() > 0) {
      return false;
    }
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease.value()).build();
    calls.insist(
        ErrorCode.LEASE_NOT_FOUND,
        () -> destination.write(LeaseGrpc.getLeaseRevokeMethod(), request));
    keeper.drop(lease);
    known.remove(lease);
    keptAlive.remove(lease);
    ending.remove(lease);
    return true;
  }

  /** Makes the destination's leases equal to {@code target}, after everything was replayed. */
  void align(Set<LeaseId> target) throws InterruptedException {
    for (LeaseId lease : target) {
      require(lease);
    }
    Set<LeaseId> surplus = new LinkedHashSet<>(calls.insist(destination::leases));
    surplus.removeAll(target);
    for (LeaseId lease : surplus) {
      if (!revokeIfEmpty(lease)) {
        throw new LodestoneException(
                "lease "
                    + lease
                    + " has keys on "
                    + direction.target()
                    + ", but is gone from "
                    + direction.origin(),
                "verify both sides to find the keys that differ")
            .remediedBy(MigrationRemedy.VERIFY);
      }
    }
  }

  /**
   * Gives every lease with a TTL of years its granted TTL from now on, so that its client has to
   * keep it alive; returns how many there were.
   */
  int release() throws InterruptedException {
    int released = keptAlive.size();
    if (released > 0) {
      keeper.renewOnce(keptAlive, RENEWAL_TIMEOUT);
      keptAlive.clear();
    }
    return released;
  }

  int count() {
    return known.size();
  }

  @Override
  public void close() {
    keeper.close();
  }
}
