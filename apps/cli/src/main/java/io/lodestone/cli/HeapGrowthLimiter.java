package io.lodestone.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a heap near the size of its live data. The serial collector of JDK 25 enlarges the old
 * generation up to the maximum before it collects the garbage there, and has no option against
 * that. So this asks for a full collection whenever the heap has grown. Confined to one thread.
 */
@NullMarked
final class HeapGrowthLimiter implements Runnable {
  /** Set by the JVM profiles whose maximum is far above their usual heap. */
  private static final String PROPERTY = "lodestone.limitHeapGrowth";

  private static final Duration PERIOD = Duration.ofMillis(100);

  /** Less growth is not worth a pause. */
  private static final long TOLERATED_BYTES = 16 << 20;

  private long settledBytes = heapBytes();

  static void startIfWanted() {
    if (Boolean.getBoolean(PROPERTY)) {
      Threads.daemon("heap-growth-limiter", new HeapGrowthLimiter()).start();
    }
  }

  @Override
  public void run() {
    while (true) {
      Uninterruptibles.sleepUninterruptibly(PERIOD);
      collectIfGrown();
    }
  }

  void collectIfGrown() {
    settledBytes = Math.min(settledBytes, heapBytes());
    if (heapBytes() > settledBytes + TOLERATED_BYTES) {
      System.gc();
      settledBytes = heapBytes();
    }
  }

  private static long heapBytes() {
    return Runtime.getRuntime().totalMemory();
  }
}
