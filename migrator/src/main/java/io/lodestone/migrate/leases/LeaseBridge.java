package io.lodestone.migrate.leases;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.RemainingClients;
import java.io.Closeable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lease alive on both clusters while a client renews it on either.
 *
 * <p>A fenced cluster still accepts renewals, so a client that stays there keeps trusting its lock.
 * The bridge polls each lease on the fenced cluster, and renews it on the active one for as long as
 * a client may trust it. If the fenced cluster does not answer, that lasts until it does or is
 * stopped.
 *
 * <p>On the fenced cluster, the bridge renews a lease only shortly before it would run out, so that
 * clients' renewals remain visible. Thread-safe.
 */
public final class LeaseBridge implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseBridge.class);
  private static final long SHORT_TTL_SECONDS = 5;
  private static final long LONG_TTL_SECONDS = 60;
  private static final long FAST_POLL_MILLIS = 300;
  private static final long SLOWEST_POLL_MILLIS = 20_000;

  /** Spreads the polls of many leases, to about 200 a second. */
  private static final long MILLIS_PER_POLL = 5;

  /** A cluster that refuses connections for a shorter time may be restarting. */
  private static final long RESTART_MILLIS = 10_000;

  private static final int THREADS = 24;
  private static final int LISTED_LEASES = 100;
  private static final long NOT_YET = Long.MAX_VALUE;

  /** Which leases are kept from running out on the fenced cluster. */
  public enum Hold {
    /** All, since an expiry would use up a revision that a proof or an exact rollback needs. */
    ALL,
    /** Those that the active cluster has, once the clients are switched. */
    LIVE
  }

  private final String side;
  private final EtcdConnection fenced;
  private final EtcdConnection active;
  private final LeaseCalls calls;
  private final LeaseKeepAlive relay;
  private final TrafficMeter meter;
  private final Stopwatch clock = Stopwatch.createStarted();
  private final Map<LeaseId, WatchedLease> leases = new ConcurrentHashMap<>();
  private final AtomicBoolean started = new AtomicBoolean();

  // Short leases never queue behind longer ones. Each queue has at most one task for a lease.
  private final ScheduledExecutorService shortLeases = pool(THREADS);
  private final ScheduledExecutorService usualLeases = pool(THREADS);
  private final ScheduledExecutorService longLeases = pool(THREADS / 3);
  private final ScheduledExecutorService lists = pool(3);

  private volatile Hold hold = Hold.LIVE;
  private volatile long switchedAt = NOT_YET;
  private volatile long listedAt = -1;
  private volatile Optional<Set<LeaseId>> onActive = Optional.empty();
  private volatile Optional<String> error = Optional.empty();
  private volatile boolean stopped;

  /** Renews the leases on the fenced cluster while polling is paused. */
  private volatile Optional<LeaseKeepAlive> bulkHold = Optional.empty();

  /**
   * @param side the fenced cluster's name in messages
   */
  public LeaseBridge(String side, EtcdConnection fenced, EtcdConnection active) {
    this.side = side;
    this.fenced = fenced;
    this.active = active;

    this.calls = new LeaseCalls(fenced);
    this.relay = new LeaseKeepAlive(active);
    this.meter = new TrafficMeter(fenced.options());
  }

  private static ScheduledExecutorService pool(int threads) {
    return Executors.newScheduledThreadPool(threads, Threads.daemons("migrate-lease-bridge"));
  }

  /** Begins to poll and to hold leases, unless it has begun. The fence need not be up yet. */
  public void start() {
    if (!started.getAndSet(true)) {
      PeriodicTasks.withFixedDelay(
          lists, Duration.ZERO, Duration.ofSeconds(1), () -> stopped = !calls.findLeader());
      PeriodicTasks.withFixedDelay(
          lists, Duration.ZERO, Duration.ofMillis(FAST_POLL_MILLIS), this::listFenced);
    }
  }

  /** Begins to pass renewals on, since the clients are being switched. Call it once. */
  public void startRelay() {
    switchedAt = now();
    start();
    relay.start();
    meter.start();
    leases.forEach(this::updateRelay);
    PeriodicTasks.withFixedDelay(lists, Duration.ZERO, Duration.ofSeconds(1), this::listActive);
  }

  /**
   * Stops renewing on the active cluster, where a bridge in the other direction would see a client
   * in that.
   */
  public void stopRelay() {
    relay.close();
    meter.close();
  }

  public void hold(Hold which) {
    hold = which;
  }

  /**
   * Holds the leases on shared streams, which costs far less but hides the clients' renewals. For a
   * rollback.
   */
  public void pausePolling() {
    LeaseKeepAlive keeper = new LeaseKeepAlive(fenced);
    leases.forEach(
        (id, lease) -> {
          if (lease.ttlSeconds() >= SHORT_TTL_SECONDS && !lease.isExpired()) {
            keeper.keep(id, lease.ttlSeconds());
          }
        });
    keeper.start();
    bulkHold = Optional.of(keeper);
  }

  /** Ends {@link #pausePolling}, after a rollback that has failed. */
  public void resumePolling() {
    bulkHold.ifPresent(LeaseKeepAlive::close);
    leases.values().forEach(WatchedLease::forgetExpiry);
    bulkHold = Optional.empty();
  }

  private void listFenced() {
    long sent = now();
    if (listedAt > switchedAt && sent - listedAt < leases.size() / 4) {
      return; // Behind the fence, new leases are rare.
    }
    try {
      List<LeaseId> added =
          fenced.leasesOfLastMember().stream().filter(id -> !leases.containsKey(id)).toList();
      Optional<LeaseKeepAlive> keeper = bulkHold;
      for (LeaseId id : added) {
        if (keeper.isPresent()) {
          if (!keeper.get().keeps(id)) {
            keeper.get().keep(id);
          }
          continue;
        }
        WatchedLease lease = new WatchedLease();
        leases.put(id, lease);
        schedule(added.size() <= THREADS ? shortLeases : usualLeases, id, lease, 0);
      }
      listedAt = sent;
      error = Optional.empty();
    } catch (LodestoneException e) {
      error = Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void listActive() {
    try {
      onActive = Optional.of(active.leases());
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot list the leases of the cluster in use");
    }
  }

  private void schedule(
      ScheduledExecutorService pool, LeaseId id, WatchedLease lease, long delayMillis) {
    try {
      Future<?> unused = pool.schedule(() -> visit(id, lease), delayMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      // The bridge is closed, so no further poll is wanted.
    }
  }

  private void visit(LeaseId id, WatchedLease lease) {
    long delay = pollInterval(lease);
    if (bulkHold.filter(keeper -> keeper.keeps(id)).isPresent()) {
      schedule(usualLeases, id, lease, delay);
      return;
    }
    try {
      if (!stopped && !pollAndHold(id, lease)) {
        leases.remove(id);
        relay.drop(id);
        return;
      }
      delay = nextVisit(id, lease);
    } catch (LodestoneException e) {
      delay = Math.min(delay, 1_000);
      LOG.atDebug()
          .addKeyValue("lease", id)
          .addKeyValue("reason", e.getMessage())
          .log("cannot poll or renew a lease");
    }
    updateRelay(id, lease);
    long ttl = lease.ttlSeconds();
    schedule(
        ttl < SHORT_TTL_SECONDS ? shortLeases : ttl <= LONG_TTL_SECONDS ? usualLeases : longLeases,
        id,
        lease,
        delay);
  }

  /** Returns false if the lease is revoked. */
  private boolean pollAndHold(LeaseId id, WatchedLease lease) {
    long sent = now();
    if (isAbandoned(id, lease) && isHeld(id, lease) && lease.isAliveAt(sent)) {
      renew(id, lease); // There is no client to look for, and no time to spare.
      return true;
    }
    LeaseTimeToLiveResponse answer = calls.pollLeader(id, !lease.isPolledAfter(switchedAt));
    if (answer.getGrantedTTL() <= 0) {
      return false;
    }
    lease.observe(answer, sent, now());
    if (isHeld(id, lease) && sent >= lease.renewalDue()) {
      renew(id, lease);
    }
    return true;
  }

  private boolean isAbandoned(LeaseId id, WatchedLease lease) {
    return lease.isPolled()
        && lease.ttlSeconds() < SHORT_TTL_SECONDS
        && !lease.isTrusted()
        && !isOnActive(id);
  }

  private void renew(LeaseId id, WatchedLease lease) {
    long sent = now();
    try {
      if (meter.excluding(() -> calls.renewAtLeader(id)) > 0) {
        lease.renewed(sent, now());
      }
    } catch (LodestoneException e) {
      lease.perhapsRenewed(now());
      throw e;
    }
  }

  private long nextVisit(LeaseId id, WatchedLease lease) {
    if (stopped || lease.isExpired()) {
      return pollInterval(lease);
    }
    if (isAbandoned(id, lease)) {
      return 2 * FAST_POLL_MILLIS;
    }
    // A lease that is not held yet may be so at any moment.
    long untilDue =
        isHeld(id, lease) ? lease.renewalDue() - now() : (lease.earliestExpiry() - now()) / 2;
    return Math.min(
        lease.isTrusted() ? pollInterval(lease) : SLOWEST_POLL_MILLIS,
        Math.max(FAST_POLL_MILLIS, untilDue));
  }

  private long pollInterval(WatchedLease lease) {
    if (lease.ttlSeconds() < SHORT_TTL_SECONDS) {
      return lease.isExpired() ? 1_000 : FAST_POLL_MILLIS;
    }
    long spread = Math.min(SLOWEST_POLL_MILLIS, Math.max(1_000, leases.size() * MILLIS_PER_POLL));
    return Math.min(spread, lease.ttlSeconds() * 1_000 / 3);
  }

  private void updateRelay(LeaseId id, WatchedLease lease) {
    if (switchedAt == NOT_YET) {
      return;
    }
    // A stopped cluster may have accepted a renewal after the last poll.
    boolean lapsed =
        stopped && now() - listedAt > Math.max(RESTART_MILLIS, lease.ttlSeconds() * 1_000);
    if (!lease.isTrusted() || !isOnActive(id) || lapsed) {
      relay.drop(id);
    } else if (!relay.keeps(id)) {
      relay.keep(id, lease.ttlSeconds());
    }
  }

  private boolean isOnActive(LeaseId id) {
    return onActive.map(all -> all.contains(id)).orElse(true);
  }

  private boolean isHeld(LeaseId id, WatchedLease lease) {
    return !lease.isExpired() && (hold == Hold.ALL || (switchedAt != NOT_YET && isOnActive(id)));
  }

  /** Whether each lease is known to be alive, or, behind the fence, to have run out. */
  public boolean isSettled() {
    long now = now();
    return knowsAllLeases()
        && leases.values().stream()
            .allMatch(
                lease ->
                    !lease.isPolled()
                        || lease.isAliveAt(now)
                        || (lease.isExpired() && switchedAt != NOT_YET));
  }

  /** Whether each lease has been polled. Before the switch, a few new ones need not be. */
  public boolean knowsAllLeases() {
    long unknown = leases.values().stream().filter(lease -> !lease.isPolled()).count();
    return switchedAt == NOT_YET
        ? listedAt >= 0 && unknown <= THREADS
        : listedAt >= switchedAt && unknown == 0;
  }

  /** The leases that the fenced cluster will revoke as soon as it takes writes. */
  public Set<LeaseId> expired() {
    return Set.copyOf(Maps.filterValues(leases, WatchedLease::isExpired).keySet());
  }

  /** How many of them have keys. */
  public long expiredWithKeys() {
    return leases.values().stream()
        .filter(lease -> lease.isExpired() && !lease.keys().isEmpty())
        .count();
  }

  /** Who still uses the fenced cluster. Does not block. */
  public RemainingClients clients() {
    if (stopped && (leases.isEmpty() || now() - listedAt > RESTART_MILLIS)) {
      return RemainingClients.none(side);
    }
    boolean streamsOpen = meter.hasKeepAliveStreams();
    int undecided = listedAt < switchedAt ? 1 : 0;
    long lastRenewal = 0;
    List<RemainingClients.RenewedLease> renewed = new ArrayList<>();
    for (Map.Entry<LeaseId, WatchedLease> entry : leases.entrySet()) {
      WatchedLease lease = entry.getValue();
      WatchedLease.Holder holder = lease.holder(switchedAt, streamsOpen);
      if (holder == WatchedLease.Holder.PRESENT) {
        renewed.add(
            new RemainingClients.RenewedLease(
                entry.getKey().toString(),
                lease.ttlSeconds(),
                lease.keys(),
                !isOnActive(entry.getKey())));
        lastRenewal = Math.max(lastRenewal, lease.renewedAfter());
      } else if (holder == WatchedLease.Holder.UNDECIDED) {
        undecided++;
      }
    }
    renewed.sort(Comparator.comparing(lease -> !lease.lost()));
    return new RemainingClients(
        side,
        renewed.size(),
        undecided,
        renewed.stream().limit(LISTED_LEASES).toList(),
        renewed.isEmpty()
            ? Optional.empty()
            : Optional.of(Instant.now().minusMillis(now() - lastRenewal)),
        meter.traffic(),
        error);
  }

  /** Gives each relayed lease one more TTL, so that it outlasts its client's last renewal. */
  public void renewLastTime(RetryingCalls retries) throws InterruptedException {
    LeaseCalls inUse = new LeaseCalls(active);
    LeaseBatch.forEach(
        leases.keySet().stream().filter(relay::keeps).toList(), id -> inUse.renew(id, retries));
  }

  private long now() {
    return clock.elapsed().toMillis();
  }

  @Override
  public void close() {
    List.of(lists, shortLeases, usualLeases, longLeases).forEach(ExecutorService::shutdownNow);
    meter.close();
    relay.close();
    bulkHold.ifPresent(LeaseKeepAlive::close);
  }
}
