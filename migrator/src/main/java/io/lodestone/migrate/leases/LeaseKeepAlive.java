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
import io.lodestone.migrate.leases.RenewalSchedule.Lane;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps leases of one cluster alive while their clients use another. Renews each lease three times
 * in its TTL. If the cluster cannot keep up, those that expire first are renewed first.
 * Thread-safe.
 */
public final class LeaseKeepAlive implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseKeepAlive.class);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final long MILLIS_BETWEEN_WARNINGS = 4_000;

  /** Leases with much time left must not crowd a busy member. */
  private static final int RELAXED_STREAMS = 8;

  private final RenewalSchedule schedule = new RenewalSchedule();

  /** When each unanswered renewal was sent. */
  private final Map<LeaseId, Long> inFlight = new ConcurrentHashMap<>();

  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, Threads.daemons("migrate-lease-renewal"));
  private final Stopwatch clock = Stopwatch.createStarted();
  private final LeaseCalls calls;
  private final Map<Lane, RenewalStreams> lanes;

  private volatile long nextWarning;

  public LeaseKeepAlive(EtcdConnection destination) {
    this.calls = new LeaseCalls(destination);
    this.lanes = Maps.toMap(List.of(Lane.values()), this::streamsOf);
  }

  /** Each lane has streams of its own, so that none queues behind another. */
  private RenewalStreams streamsOf(Lane lane) {
    int batchSize =
        lane == Lane.URGENT ? RenewalStreams.USUAL_BATCH / 4 : RenewalStreams.USUAL_BATCH;
    int streams = lane == Lane.RELAXED ? RELAXED_STREAMS : RenewalStreams.MOST_STREAMS;
    return new RenewalStreams(calls, new Answers(), batchSize, streams);
  }

  public void start() {
    PeriodicTasks.withFixedDelay(
        timer, TICK.dividedBy(2), Duration.ofSeconds(1), this::followLeader);
    PeriodicTasks.withFixedDelay(timer, TICK, TICK, this::renewDue);
  }

  /** Renews {@code lease} from now on, at once for the first time. */
  public void keep(LeaseId lease, long ttlSeconds) {
    schedule.addDue(lease, ttlSeconds, now());
  }

  /** The same for a lease that was just granted, and so needs no renewal yet if it is long. */
  public void keepGranted(LeaseId lease, long ttlSeconds) {
    if (ttlSeconds < RenewalSchedule.SHORT_TTL_SECONDS) {
      schedule.addDue(lease, ttlSeconds, now());
    } else {
      schedule.addFresh(lease, ttlSeconds, now());
    }
  }

  /** The same for a lease whose TTL is not known. The first renewal tells it. */
  public void keep(LeaseId lease) {
    schedule.addDue(lease, now());
  }

  public void drop(LeaseId lease) {
    schedule.remove(lease);
  }

  /**
   * Whether {@code lease} is renewed. False also if the destination no longer had it at a renewal.
   */
  public boolean keeps(LeaseId lease) {
    return schedule.contains(lease);
  }

  /** Waits for the answers to all renewals that are due now, but at most for {@code timeout}. */
  public void awaitRenewals(Duration timeout) throws InterruptedException {
    long begin = now();
    while (now() - begin < timeout.toMillis() && schedule.hasDueSince(begin)) {
      TimeUnit.MILLISECONDS.sleep(TICK.toMillis() / 4);
    }
  }

  private void followLeader() {
    boolean unused = !schedule.isEmpty() && calls.findLeader();
  }

  private void renewDue() {
    lanes.forEach(
        (lane, streams) ->
            streams.send(
                schedule.due(lane, now(), streams.capacity()).stream()
                    .filter(lease -> !inFlight.containsKey(lease))
                    .toList()));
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
        schedule.renewed(lease, ttlSeconds, sent);
      } else if (schedule.remove(lease) && !timer.isShutdown()) {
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
