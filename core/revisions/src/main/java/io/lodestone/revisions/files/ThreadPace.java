package io.lodestone.revisions.files;

import io.lodestone.concurrent.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Slows one bulk thread down. Once its work has proved to be large, the thread gets a low priority,
 * and rests after each MiB as {@link EtcdLatency} says. Confined to that thread.
 */
@NullMarked
final class ThreadPace {
  /** Less than this is over before etcd's clients can notice. */
  static final long SMALL_WORK_BYTES = 32 << 20;

  private static final long STEP_BYTES = 1 << 20;

  /** A longer step was spent waiting: for a bucket, for another thread, or for the next task. */
  private static final long LONGEST_STEP_NANOS = Duration.ofMillis(20).toNanos();

  private final Scheduler time;
  private final EtcdLatency latency;
  private final Runnable lowerPriority;
  private long bytesUntilRest = SMALL_WORK_BYTES;
  private long stepBeganNanos;
  private boolean lowered;

  ThreadPace(Scheduler time, EtcdLatency latency, Runnable lowerPriority) {
    this.time = time;
    this.latency = latency;
    this.lowerPriority = lowerPriority;
  }

  /** An interrupt ends the rest, and stays set. */
  void advance(long bytes) {
    bytesUntilRest -= bytes;
    if (bytesUntilRest > 0) {
      return;
    }
    if (lowered) {
      rest(Math.min(LONGEST_STEP_NANOS, time.nanoTime() - stepBeganNanos));
    } else {
      lowerPriority.run();
      lowered = true;
    }
    bytesUntilRest = STEP_BYTES;
    stepBeganNanos = time.nanoTime();
  }

  private void rest(long workedNanos) {
    long restNanos = (long) (workedNanos * latency.restFactor());
    try {
      if (restNanos > 0) {
        time.sleep(Duration.ofNanos(restNanos));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
