package io.lodestone.testkit.production;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients that keep running through a restore, promotion or migration, and serve as its test
 * oracle. They rely on this:
 *
 * <ul>
 *   <li>A lock has one holder.
 *   <li>A lease that is renewed survives, with its key.
 *   <li>A key whose lease is abandoned expires.
 *   <li>Revisions never go back.
 *   <li>A cache that a watch feeds is current, or is told that it is not.
 * </ul>
 *
 * <p>Each client has a thread, and retries failed calls. The methods are confined to the test's
 * thread.
 */
public final class Applications implements AutoCloseable {
  /** The prefix of all their keys. */
  public static final String PREFIX = "/apps/";

  private static final Logger LOG = LoggerFactory.getLogger(Applications.class);
  private static final Duration STEP = Duration.ofMillis(100);
  private static final int WRITTEN_KEYS = 1_000;

  private final Set<String> violations = ConcurrentHashMap.newKeySet();
  private final List<ScheduledExecutorService> threads = new ArrayList<>();
  private final Duration ttl;
  private final AppClient client;
  private final ContendedLock lock;
  private final Registrations registrations;
  private final WatchCache cache;
  private final AtomicReference<Channel> route;
  private final AtomicLong lastWrite = new AtomicLong();
  private volatile boolean writing = true;

  /**
   * Starts nothing.
   *
   * @param ttl of the lock, and of the leases that are renewed
   */
  public Applications(Channel cluster, Duration ttl) {
    this.ttl = ttl;
    this.route = new AtomicReference<>(cluster);
    this.client = new AppClient(() -> Objects.requireNonNull(route.get()));
    this.lock = new ContendedLock(ttl, violations::add);
    this.registrations = new Registrations(client, violations::add);
    this.cache = new WatchCache(client, violations::add);
  }

  /** Starts two contenders for the lock, a writer, the cache, and ten abandoned leases a second. */
  public void start() {
    contend(client);
    contend(client);
    repeat(ttl.dividedBy(10), registrations::renewDue);
    repeat(STEP, cache::update);
    repeat(
        STEP,
        () -> {
          if (writing) {
            write();
            registrations.registerAndAbandon();
          }
        });
  }

  /**
   * Adds a contender that stays on this channel. If added before {@link #start}, it holds the lock.
   */
  public void addContenderAt(Channel cluster) {
    contend(new AppClient(() -> cluster));
  }

  /**
   * Returns running copies of these clients, for a cluster that was restored to {@code revision}.
   * They remember all that these have seen. Services that registered later are left out. Works
   * after {@link #close} too, on any thread.
   */
  public Applications resumeAt(Channel restored, long revision) {
    Applications copy = new Applications(restored, ttl);
    copy.writing = false;
    copy.lastWrite.set(lastWrite.get());
    copy.registrations.copyFrom(registrations, revision);
    copy.cache.copyFrom(cache);
    copy.lock.copyHolders(lock, copy.client).forEach(copy::keepContending);
    copy.start();
    return copy;
  }

  private void contend(AppClient through) {
    keepContending(lock.newContender(through));
  }

  private void keepContending(Runnable contender) {
    attempt(contender);
    repeat(ttl.dividedBy(10), contender);
  }

  /** Registers services that renew their leases, as fast as the cluster allows. */
  public void register(int services) {
    for (int i = 0; i < services; i++) {
      registrations.registerLive(ttl);
    }
  }

  /** Registers services with another TTL, several at a time. */
  public void register(int services, Duration ownTtl) {
    ExecutorService pool = Executors.newFixedThreadPool(16, Threads.daemons("registration"));
    try {
      IntStream.range(0, services)
          .mapToObj(i -> CompletableFuture.runAsync(() -> registrations.registerLive(ownTtl), pool))
          .toList()
          .forEach(CompletableFuture::join);
    } finally {
      pool.shutdownNow();
    }
  }

  /**
   * Makes the lock's holder release it, and waits until another contender has it. Both keep their
   * leases. If that takes too long, {@link #verify} fails.
   */
  public void handOverLock(Duration patience) throws InterruptedException {
    expect("the lock has no holder", patience, lock::isSettled);
    lock.askHolderToYield();
    expect("no other client takes the released lock", patience, lock::isSettled);
  }

  /** Sends all further calls to this channel, except those of {@link #addContenderAt}. */
  public void moveTo(Channel cluster) {
    route.set(cluster);
  }

  /** Stops or resumes the writes. Leases are still renewed, and abandoned ones still expire. */
  public void setWriting(boolean enabled) {
    writing = enabled;
  }

  /** Writes a key, and returns the revision. */
  @CanIgnoreReturnValue
  public long write() {
    long before = lastWrite.get();
    long revision = client.put("written/" + before % WRITTEN_KEYS, 0);
    if (revision <= before) {
      violations.add("the revision went back for a writer");
    }
    lastWrite.accumulateAndGet(revision, Math::max);
    return revision;
  }

  /** The broken guarantees that the clients have noticed so far. */
  public Set<String> violations() {
    return Set.copyOf(violations);
  }

  /**
   * Checks every guarantee, and throws an {@link AssertionError} with those that are or were
   * broken.
   *
   * @param patience how long abandoned keys may stay, and how long each other condition may take
   */
  public void verify(Duration patience) throws InterruptedException {
    boolean wasWriting = writing;
    writing = false;
    expect(
        "the cluster does not serve its clients",
        patience,
        () -> {
          write();

          registrations.check();
          return true;
        });
    expect("the lock has no holder", patience, () -> lock.holders() > 0);
    expect("abandoned keys do not expire", patience, () -> !registrations.hasAbandonedKeys());
    expect(
        "a cache is stale and was not told",
        patience,
        () -> {
          cache.update();
          return cache.matches(client.list(""));
        });
    writing = wasWriting;
    if (!violations.isEmpty()) {
      throw new AssertionError(String.join("; ", violations));
    }
  }

  private void expect(String violation, Duration patience, BooleanSupplier condition)
      throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    while (violations.isEmpty()) {
      String cause = "";
      try {
        if (condition.getAsBoolean()) {
          return;
        }
      } catch (StatusRuntimeException e) {
        cause = ": " + e.getMessage();
      }
      if (System.nanoTime() > deadline) {
        violations.add(violation + cause);
      }
      TimeUnit.NANOSECONDS.sleep(STEP.toNanos());
    }
  }

  private void repeat(Duration interval, Runnable step) {
    ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons("application"));
    threads.add(thread);
    PeriodicTasks.withFixedDelay(thread, Duration.ZERO, interval, () -> attempt(step));
  }

  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (StatusRuntimeException e) {
      LOG.atDebug().addKeyValue("reason", e.getMessage()).log("a call failed and will be retried");
      if (route.get() instanceof ManagedChannel channel) {
        channel.resetConnectBackoff(); // gRPC's pauses would grow beyond a TTL
      }
    } catch (RuntimeException e) {
      violations.add("an application crashed: " + e);
    }
  }

  @Override
  public void close() {
    threads.forEach(ExecutorService::shutdownNow);
    threads.forEach(
        thread -> MoreExecutors.shutdownAndAwaitTermination(thread, 1, TimeUnit.MINUTES));
    cache.close();
  }
}
