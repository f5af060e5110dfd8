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
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.cluster.TrafficMeter;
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
 * clients' renewals remain visible. No renewal on either side depends on a poll being in time,
 * except for very short leases: under overload, leases last longer. Thread-safe.
 */
public final class LeaseBridge implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseBridge.class);
  private static final long SHORT_TTL_SECONDS = WatchedLease.SHORT_TTL_SECONDS;
  private static final Duration HOLD_TICK = Duration.ofMillis(100);
  private static final long LONG_TTL_SECONDS = 60;
  private static final long FAST_POLL_MILLIS = 300;
  private static final long SLOWEST_POLL_MILLIS = 20_000;

  /** Spreads the periodic polls of many leases, to about 100 a second. */
  private static final long MILLIS_PER_POLL = 10;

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
  private final LeaseHolder holder;
  private final Stopwatch clock = Stopwatch.createStarted();
  private final Map<LeaseId, WatchedLease> leases = new ConcurrentHashMap<>();
  private final AtomicBoolean started = new AtomicBoolean();

  // Short leases never queue behind longer ones. Each queue has at most one task for a lease.
  private final ScheduledExecutorService shortLeases = pool(THREADS);
  private final ScheduledExecutorService usualLeases = pool(THREADS);
  private final ScheduledExecutorService longLeases = pool(THREADS / 3);
  private final ScheduledExecutorService lists = pool(4);

  private volatile Hold hold = Hold.LIVE;
  private volatile long switchedAt = NOT_YET;
  private volatile long listedAt = -1;
  private volatile Optional<Set<LeaseId>> onActive = Optional.empty();
  private volatile Optional<String> error = Optional.empty();
  private volatile boolean stopped;
  private volatile Set<LeaseId> heldByPredecessor = Set.of();

  private volatile boolean polling = true;

  /**
   * @param side the fenced cluster's name in messages
   */
  public LeaseBridge(String side, EtcdConnection fenced, EtcdConnection active) {
    this.side = side;
    this.fenced = fenced;
    this.active = active;

    this.calls = new LeaseCalls(fenced);
    this.relay = new LeaseKeepAlive(active);
    this.meter = new TrafficMeter(fenced.options(), calls.ownStreams());
    this.holder = new LeaseHolder(calls, leases, this::now);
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
      PeriodicTasks.withFixedDelay(lists, HOLD_TICK, HOLD_TICK, this::holdDue);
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
  private void stopRelay() {
    relay.close();
    meter.close();
  }

  /**
   * Follows a bridge in the other direction, which must stay open until this one knows all leases.
   * It holds the live ones until then, so the returning clients meet no flood of renewals.
   */
  public void takeOverFrom(LeaseBridge predecessor) {
    predecessor.stopRelay();
    predecessor.hold(Hold.LIVE);
    heldByPredecessor = Set.copyOf(predecessor.leases.keySet());
  }

  public void hold(Hold which) {
    hold = which;
  }

  /**
   * Only holds the known leases, which leaves the cluster's time to a replay. The caller keeps new
   * ones alive.
   */
  public void pausePolling() {
    polling = false;
  }

  /** Ends {@link #pausePolling}, after a rollback that has failed. */
  public void resumePolling() {
    polling = true;
  }

  private void holdDue() {
    long now = now();
    if (!stopped) {
      holder.renew((id, lease) -> lease.isDueForBatch(now, polling) && isHeld(id, lease));
    }
  }

  private void listFenced() {
    long sent = now();
    if (listedAt > switchedAt && (!polling || sent - listedAt < leases.size() / 2)) {
      return; // Behind the fence, new leases are rare.
    }
    try {
      List<LeaseId> added =
          fenced.leasesOfLastMember().stream().filter(id -> !leases.containsKey(id)).toList();
      for (LeaseId id : added) {
        WatchedLease lease = new WatchedLease();
        leases.put(id, lease);
        updateRelay(id, lease);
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
    if (!polling && lease.fitsInBatch(now())) {
      schedule(usualLeases, id, lease, 1_000);
      return;
    }
    if (isHeld(id, lease) && lease.canPostponePoll(now(), delay)) {
      schedule(usualLeases, id, lease, nextVisit(id, lease));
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
    if ((!polling || isAbandoned(id, lease)) && isHeld(id, lease) && lease.isAliveAt(sent)) {
      renew(id, lease); // There is no client to look for, and no time to spare.
      return true;
    }
    LeaseTimeToLiveResponse answer = calls.pollLeader(id, !lease.isPolledAfter(switchedAt));
    if (answer.getGrantedTTL() <= 0) {
      return false;
    }
    if (!lease.isPolled() && answer.getGrantedTTL() < SHORT_TTL_SECONDS && relay.keeps(id)) {
      relay.keep(id, answer.getGrantedTTL()); // Moves it ahead of the long leases.
    }
    lease.observe(answer, sent, now());
    if (isHeld(id, lease) && sent >= lease.renewalDue() && !lease.fitsInBatch(now())) {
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
    if (!lease.tryBeginRenewal(now())) {
      return;
    }
    boolean confirmed = false;
    try {
      confirmed = calls.renewAtLeader(id) > 0;
    } finally {
      lease.endRenewal(now(), confirmed);
    }
  }

  private long nextVisit(LeaseId id, WatchedLease lease) {
    if (stopped || lease.isExpired()) {
      return pollInterval(lease);
    }
    if (isAbandoned(id, lease)) {
      return FAST_POLL_MILLIS * (polling ? lease.ttlSeconds() : 1);
    }
    // A lease that is not held yet may be so at any moment.
    long untilDue =
        isHeld(id, lease) ? lease.renewalDue() - now() : (lease.earliestExpiry() - now()) / 2;
    return Math.min(pollInterval(lease), Math.max(FAST_POLL_MILLIS, untilDue));
  }

  private long pollInterval(WatchedLease lease) {
    if (lease.ttlSeconds() < SHORT_TTL_SECONDS) {
      return lease.isExpired() ? 1_000 : FAST_POLL_MILLIS;
    }
    if (!lease.isTrusted() && !lease.isExpired()) {
      return SLOWEST_POLL_MILLIS;
    }
    long spread = Math.min(SLOWEST_POLL_MILLIS, Math.max(1_000, leases.size() * MILLIS_PER_POLL));
    // For most leases, the poll before our own renewal is enough.
    return lease.isExpired() || lease.renewedAfter() > switchedAt
        ? Math.min(spread, lease.ttlSeconds() * 1_000 / 3)
        : spread;
  }

  private void updateRelay(LeaseId id, WatchedLease lease) {
    if (switchedAt == NOT_YET || !polling) {
      return;
    }
    // A stopped cluster may have accepted a renewal after the last poll.
    boolean lapsed =
        stopped && now() - listedAt > Math.max(RESTART_MILLIS, lease.ttlSeconds() * 1_000);
    if ((lease.isPolled() && !lease.isTrusted()) || !isOnActive(id) || lapsed) {
      relay.drop(id);
      return;
    }
    if (lease.renewedAfter() > switchedAt) {
      relay.prefer(id); // Most other clients have moved, and renew their leases themselves.
    }
    if (!relay.keeps(id)) {
      if (lease.isPolled()) {
        relay.keep(id, lease.ttlSeconds());
      } else if (!heldByPredecessor.contains(id)) {
        relay.keep(id);
      }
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

  /** Whether the bridge has seen this lease on the fenced cluster. */
  public boolean knows(LeaseId lease) {
    return leases.containsKey(lease);
  }

  /** The leases that are not known to be alive for another half second. */
  public Set<LeaseId> doubtful() {
    long soon = now() + 500;
    return Set.copyOf(Maps.filterValues(leases, lease -> !lease.isAliveAt(soon)).keySet());
  }

  /** How many of the leases that have run out have keys. */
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
    pausePolling(); // A poll could drop a lease before its renewal.
    try {
      relay.renewAndDrop(leases.keySet().stream().filter(relay::keeps).toList(), retries);
    } finally {
      resumePolling();
    }
  }

  private long now() {
    return clock.elapsed().toMillis();
  }

  @Override
  public void close() {
    List.of(lists, shortLeases, usualLeases, longLeases).forEach(ExecutorService::shutdownNow);
    meter.close();
    relay.close();
  }
}
