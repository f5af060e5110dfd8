package io.lodestone.server.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.concurrent.PeriodicTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Triggers progress notifications on one watch stream at regular intervals. It starts with the
 * first watcher that wants such notifications. Thread-safe.
 */
final class ProgressTimer {
  private final Interval interval;
  private final Runnable tick;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private Optional<Runnable> cancellation = Optional.empty();

  @GuardedBy("lock")
  private boolean stopped;

  private ProgressTimer(Interval interval, Runnable tick) {
    this.interval = interval;
    this.tick = tick;
  }

  /**
   * The time between two notifications. It is up to a tenth longer than {@code length}, so that
   * streams that began together are not notified together.
   */
  record Interval(Duration length, ScheduledExecutorService executor) {
    private static final Duration SHORTEST = Duration.ofMillis(100);

    Interval {
      length = length.compareTo(SHORTEST) < 0 ? SHORTEST : length;
    }

    ProgressTimer timer(Runnable tick) {
      return new ProgressTimer(this, tick);
    }

    private long nanos() {
      long nanos = length.toNanos();
      return nanos + ThreadLocalRandom.current().nextLong(nanos / 10);
    }
  }

  void start() {
    synchronized (lock) {
      if (!stopped && cancellation.isEmpty()) {
        Duration period = Duration.ofNanos(interval.nanos());
        cancellation = Optional.of(PeriodicTasks.atFixedRate(interval.executor(), period, tick));
      }
    }
  }

  void stop() {
    synchronized (lock) {
      stopped = true;
      cancellation.ifPresent(Runnable::run);
    }
  }
}
