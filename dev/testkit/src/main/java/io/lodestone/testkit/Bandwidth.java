package io.lodestone.testkit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Limits the rate of one direction of a link. All its connections share the rate. Thread-safe. */
@NullMarked
final class Bandwidth {
  /** Unused time up to this much is credited, since sleeps last longer than asked. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final AtomicLong freeAtNanos = new AtomicLong(System.nanoTime());
  private volatile long bitsPerSecond;

  /** Sets the rate; 0 for no limit. */
  void limit(long newBitsPerSecond) {
    bitsPerSecond = newBitsPerSecond;
  }

  /** Waits until the link has had the time to send these bytes, after all earlier ones. */
  void send(int bytes) throws InterruptedException {
    long rate = bitsPerSecond;
    if (rate > 0) {
      long now = System.nanoTime();
      long nanos = TimeUnit.SECONDS.toNanos(8L * bytes) / rate;
      long sentAt = freeAtNanos.updateAndGet(free -> Math.max(free, now - BURST_NANOS) + nanos);
      TimeUnit.NANOSECONDS.sleep(sentAt - now);
    }
  }
}
