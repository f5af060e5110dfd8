package io.lodestone.migrate.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.RemainingClients;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Judges which clients may still rely on a lease at the fenced cluster. Guarded by the {@link
 * LeaseGuard}.
 *
 * <p>A cluster that refuses connections may be restarting, and then revives all its leases. So a
 * client counts as gone only once it has been unable to renew for a whole TTL.
 */
final class ClientCensus {
  private static final long SHORTEST_STOP_MILLIS = 10_000;
  private static final long METRICS_LAG_MILLIS = 3_000;
  private static final long RECONNECT_MILLIS = 30_000;
  private static final int LISTED_LEASES = 100;

  private final ClusterLink link;
  private final ClusterLink active;
  private final FencedLeases leases;
  private final long switchedAt;
  private long streamsOpenUntil;

  ClientCensus(ClusterLink link, ClusterLink active, FencedLeases leases, long switchedAt) {
    this.link = link;
    this.active = active;
    this.leases = leases;
    this.switchedAt = switchedAt;
    this.streamsOpenUntil = switchedAt + METRICS_LAG_MILLIS;
  }

  /** Notes whether clients have renewal streams. Those that an outage has ended may come back. */
  void tick() {
    long now = link.now();
    if (link.error().isPresent() && now <= streamsOpenUntil) {
      streamsOpenUntil = now + RECONNECT_MILLIS;
    } else if (link.channel().hasRenewalStreams()) {
      streamsOpenUntil = Math.max(streamsOpenUntil, now + METRICS_LAG_MILLIS);
    }
  }

  /** Whether a client may rely on this lease, whose TTL on the cluster in use is {@code ttl}. */
  boolean mayBeTrusted(LeaseId id, long ttlMillis) {
    if (hasLapsed(ttlMillis)) {
      return false;
    }
    return leases
        .find(id)
        .map(lease -> !lease.isPolledAfter(switchedAt) || lease.isTrusted())
        .orElse(!isListed());
  }

  /** Whether a client was seen to renew this lease after the switch. */
  boolean wasRenewed(LeaseId id) {
    return leases.find(id).filter(lease -> lease.renewedAfter() > switchedAt).isPresent();
  }

  private boolean hasLapsed(long ttlMillis) {
    return link.isStoppedFor(Math.max(SHORTEST_STOP_MILLIS, ttlMillis));
  }

  private boolean isListed() {
    return leases.listedAt() >= switchedAt;
  }

  /**
   * @param longestTtl stands in for the TTLs that the fenced cluster has not told, in milliseconds
   */
  RemainingClients count(long longestTtl, Instant time) {
    long now = link.now();
    boolean hasNone = link.isStopped() && longestTtl == 0;
    int undecided = isListed() || hasNone || hasLapsed(longestTtl) ? 0 : 1;
    long lastRenewal = 0;
    List<RemainingClients.RenewedLease> renewed = new ArrayList<>();
    for (FencedLeases.Watch watch : leases.watches()) {
      WatchedLease lease = watch.lease;
      WatchedLease.Holder holder =
          hasLapsed(lease.isPolled() ? lease.ttlSeconds() * 1_000 : longestTtl)
              ? WatchedLease.Holder.GONE
              : lease.holder(switchedAt, now <= streamsOpenUntil);
      if (holder == WatchedLease.Holder.PRESENT) {
        renewed.add(
            new RemainingClients.RenewedLease(
                watch.id.toString(), lease.ttlSeconds(), lease.keys(), !active.mayHave(watch.id)));
        lastRenewal = Math.max(lastRenewal, lease.renewedAfter());
      } else if (holder == WatchedLease.Holder.UNDECIDED) {
        undecided++;
      }
    }
    renewed.sort(Comparator.comparing(lease -> !lease.lost()));
    return new RemainingClients(
        link.side(),
        renewed.size(),
        undecided,
        renewed.subList(0, Math.min(LISTED_LEASES, renewed.size())),
        renewed.isEmpty() ? Optional.empty() : Optional.of(time.minusMillis(now - lastRenewal)),
        link.channel().traffic(),
        link.isStopped()
            ? Optional.of("it refuses connections, but may only be restarting")
            : link.error());
  }
}
