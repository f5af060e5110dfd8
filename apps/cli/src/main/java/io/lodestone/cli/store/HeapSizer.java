package io.lodestone.cli.store;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.HotSpotDiagnosticMXBean;
import io.lodestone.concurrent.Threads;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullMarked;

/**
 * Enlarges the heap while collecting it takes much time, and returns the memory when the load has
 * ended. The serial collector sizes its heap only by the live data, of which a store has few. So
 * this changes how much of the heap must be free, and asks for a full collection. The heap stays
 * within its maximum. With any other collector, this does nothing.
 */
@NullMarked
final class HeapSizer implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** The heap grows if young collections take this percentage of a period. */
  private static final int BUSY_PERCENT = 2;

  /** There must also be this many, since the few collections of a start are slow too. */
  private static final int BUSY_COLLECTIONS = 5;

  /** The heap shrinks after this many periods with at most one young collection. */
  private static final int QUIET_PERIODS = 4;

  /** Ten times the live data. The young generation follows the old one, up to its own maximum. */
  private static final FreeRatios LOOSE = new FreeRatios(90, 100);

  /** Any free space that the heap kept would stay resident. */
  private static final FreeRatios TIGHT = new FreeRatios(0, 0);

  /** With more live data, the heap is large anyway, and a full collection would be a long pause. */
  private static final long MOST_LIVE_BYTES = 96 << 20;

  private final Duration period;
  private final CountDownLatch stop = new CountDownLatch(1);

  /**
   * The least and the most of the old generation, in percent, that a full collection leaves free.
   */
  private record FreeRatios(int min, int max) {
    private static final String MIN = "MinHeapFreeRatio";
    private static final String MAX = "MaxHeapFreeRatio";
    private static final HotSpotDiagnosticMXBean JVM =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

    static FreeRatios current() {
      return new FreeRatios(
          Integer.parseInt(JVM.getVMOption(MIN).getValue()),
          Integer.parseInt(JVM.getVMOption(MAX).getValue()));
    }

    void apply() {
      // The JVM refuses a minimum above its maximum at every step.
      JVM.setVMOption(MAX, "100");
      JVM.setVMOption(MIN, Integer.toString(min));
      JVM.setVMOption(MAX, Integer.toString(max));
    }
  }

  HeapSizer() {
    this(PERIOD);
  }

  HeapSizer(Duration period) {
    this.period = period;
  }

  void start() {
    Threads.daemon("heap-sizer", this::run).start();
  }

  private void run() {
    Optional<GarbageCollectorMXBean> young =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> collector.getName().equals("Copy"))
            .findAny();
    if (young.isEmpty() || !awaitLoad(young.get())) {
      return;
    }
    FreeRatios usual = FreeRatios.current();
    do {
      resize(LOOSE);
      // Later collections neither multiply the heap again, nor shrink it.
      new FreeRatios(usual.min(), LOOSE.max()).apply();
      if (awaitQuiet(young.get())) {
        resize(TIGHT);
      }
      usual.apply();
    } while (awaitLoad(young.get()));
  }

  /** Returns false if this was closed meanwhile. */
  private boolean awaitLoad(GarbageCollectorMXBean young) {
    while (true) {
      long millisBefore = young.getCollectionTime();
      long countBefore = young.getCollectionCount();
      if (!awaitPeriod()) {
        return false;
      }
      long percent = (young.getCollectionTime() - millisBefore) * 100 / period.toMillis();
      if (percent >= BUSY_PERCENT && young.getCollectionCount() - countBefore >= BUSY_COLLECTIONS) {
        return true;
      }
    }
  }

  /** Returns false if this was closed meanwhile. */
  private boolean awaitQuiet(GarbageCollectorMXBean young) {
    long countBefore = young.getCollectionCount();
    int quietPeriods = 0;
    while (awaitPeriod()) {
      long count = young.getCollectionCount();
      if (count - countBefore > 1) {
        countBefore = count;
        quietPeriods = 0;
      } else if (++quietPeriods == QUIET_PERIODS) {
        return true;
      }
    }
    return false;
  }

  private boolean awaitPeriod() {
    return !Uninterruptibles.awaitUninterruptibly(stop, period);
  }

  /** Only a full collection changes the size of the heap. */
  private static void resize(FreeRatios ratios) {
    ratios.apply();
    if (liveBytes() <= MOST_LIVE_BYTES) {
      System.gc();
    }
  }

  /** What the last full collection has left; 0 before the first. */
  private static long liveBytes() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals("Tenured Gen"))
        .map(MemoryPoolMXBean::getCollectionUsage)
        .mapToLong(usage -> usage == null ? 0 : usage.getUsed())
        .sum();
  }

  @Override
  public void close() {
    stop.countDown();
  }
}
