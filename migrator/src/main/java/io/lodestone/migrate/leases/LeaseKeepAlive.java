package io.lodestone.migrate.leases;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Status;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.cluster.LeaseCalls;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps leases of one cluster alive while their clients use another. Renews each lease three times
 * in its TTL. If the cluster cannot keep up, those that expire first are renewed first.
 * Thread-safe.
 */
public final class LeaseKeepAlive implements AutoCloseable {
  /** A lease with so much more time than was granted is one that was seeded for years. */
  private static final long HELD_SECONDS = 86_400;

  private static final Logger log = LoggerFactory.getLogger(LeaseKeepAlive.class);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final long AMPLE_MILLIS = 30_000;
  private static final long ASSUMED_TTL_SECONDS = 10;
  private static final long MILLIS_BETWEEN_WARNINGS = 4_000;

  private final Map<LeaseId, Renewal> renewals = new ConcurrentHashMap<>();

  /** When each unanswered renewal was sent. */
  private final Map<LeaseId, Long> inFlight = new ConcurrentHashMap<>();

  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, Threads.daemons("migrate-lease-renewal"));
  private final Stopwatch clock = Stopwatch.createStarted();
  private final LeaseCalls calls;
  private final Map<Lane, RenewalStreams> lanes;

  private volatile long nextWarning;

  /** Each has streams of its own, so that none queues behind another. */
  private enum Lane {
    /** Short leases. */
    URGENT(RenewalStreams.USUAL_BATCH / 4, RenewalStreams.MOST_STREAMS),
    USUAL(RenewalStreams.USUAL_BATCH, RenewalStreams.MOST_STREAMS),
    /** Leases with much time left, which must not crowd a busy member. */
    RELAXED(RenewalStreams.USUAL_BATCH, 8);

    final int batchSize;
    final int streams;

    Lane(int batchSize, int streams) {
      this.batchSize = batchSize;
      this.streams = streams;
    }
  }

  private record Renewal(long ttlSeconds, long dueMillis) {
    static Renewal after(long renewedMillis, long ttlSeconds) {
      return new Renewal(ttlSeconds, renewedMillis + ttlSeconds * 1_000 / 3);
    }

    long expiryMillis() {
      return dueMillis + ttlSeconds * 2_000 / 3;
    }
  }

  public LeaseKeepAlive(EtcdConnection destination) {
    this.calls = new LeaseCalls(destination);
    this.lanes =
        Maps.toMap(
            List.of(Lane.values()),
            lane -> new RenewalStreams(calls, new Answers(), lane.batchSize, lane.streams));
  }

  public void start() {
    PeriodicTasks.withFixedDelay(
        timer, TICK.dividedBy(2), Duration.ofSeconds(1), this::followLeader);
    PeriodicTasks.withFixedDelay(timer, TICK, TICK, this::renewDue);
  }

  /** Renews {@code lease} from now on, at once for the first time. */
  public void keep(LeaseId lease, long ttlSeconds) {
    renewals.put(lease, new Renewal(ttlSeconds, now()));
  }

  /** The same for a lease that was just granted, and so needs no renewal yet if it is long. */
  public void keepGranted(LeaseId lease, long ttlSeconds) {
    renewals.put(
        lease,
        ttlSeconds < ASSUMED_TTL_SECONDS
            ? new Renewal(ttlSeconds, now())
            : Renewal.after(now(), ttlSeconds));
  }

  /** The same for a lease whose TTL is not known. The first renewal tells it. */
  public void keep(LeaseId lease) {
    renewals.compute(
        lease,
        (id, old) -> new Renewal(old == null ? ASSUMED_TTL_SECONDS : old.ttlSeconds(), now()));
  }

  public void drop(LeaseId lease) {
    renewals.remove(lease);
  }

  /**
   * Whether {@code lease} is renewed. False also if the destination no longer had it at a renewal.
   */
  public boolean keeps(LeaseId lease) {
    return renewals.containsKey(lease);
  }

  /** Waits for the answers to all renewals that are due now, but at most for {@code timeout}. */
  public void awaitRenewals(Duration timeout) throws InterruptedException {
    long begin = now();
    while (now() - begin < timeout.toMillis()
        && renewals.values().stream().anyMatch(renewal -> renewal.dueMillis() <= begin)) {
      TimeUnit.MILLISECONDS.sleep(TICK.toMillis() / 4);
    }
  }

  private void followLeader() {
    boolean unused = !renewals.isEmpty() && calls.findLeader();
  }

  private void renewDue() {
    long now = now();
    renewals.entrySet().stream()
        .filter(
            entry -> entry.getValue().dueMillis() <= now && !inFlight.containsKey(entry.getKey()))
        .sorted(Comparator.comparingLong(entry -> entry.getValue().expiryMillis()))
        .collect(
            Collectors.groupingBy(
                entry -> laneOf(entry.getValue(), now),
                TreeMap::new,
                Collectors.mapping(Map.Entry::getKey, Collectors.toList())))
        .forEach((lane, due) -> Objects.requireNonNull(lanes.get(lane)).send(due));
  }

  private Lane laneOf(Renewal renewal, long now) {
    if (renewal.expiryMillis() - now > AMPLE_MILLIS) {
      return Lane.RELAXED;
    }
    return renewal.ttlSeconds() < ASSUMED_TTL_SECONDS ? Lane.URGENT : Lane.USUAL;
  }

  private long now() {
    return clock.elapsed().toMillis();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    MoreExecutors.shutdownAndAwaitTermination(timer, 5, TimeUnit.SECONDS);
  }

  /** A lease stays due until its renewal is answered. */
  private final class Answers implements RenewalStreams.Listener {
    @Override
    public boolean tryBegin(LeaseId lease) {
      return inFlight.putIfAbsent(lease, now()) == null;
    }

    @Override
    public void answered(LeaseId lease, long ttlSeconds) {
      long sent = Objects.requireNonNull(inFlight.get(lease));
      if (ttlSeconds > 0) {
        renewals.computeIfPresent(
            lease,
            (id, old) ->
                Renewal.after(sent, ttlSeconds < HELD_SECONDS ? ttlSeconds : old.ttlSeconds()));
      } else if (renewals.remove(lease) != null && !timer.isShutdown()) {
        log.atWarn()
            .addKeyValue("lease", lease)
            .log("the lease no longer exists on the cluster where it was kept alive");
      }
      inFlight.remove(lease);
    }

    @Override
    public void unanswered(LeaseId lease, Status reason) {
      inFlight.remove(lease);
      if (now() >= nextWarning && !timer.isShutdown()) {
        nextWarning = now() + MILLIS_BETWEEN_WARNINGS;
        log.atWarn()
            .addKeyValue("reason", FailureText.reason(reason.asException()))
            .log("lease renewal was interrupted; retrying");
      }
    }
  }
}
