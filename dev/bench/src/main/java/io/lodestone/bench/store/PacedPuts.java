package io.lodestone.bench.store;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Puts at a steady pace, whether or not the earlier ones are answered. A latency counts from the
 * moment at which the put was due.
 */
final class PacedPuts implements Load {
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** After a stall, servers would refuse more. */
  private static final int MOST_IN_FLIGHT = 1000;

  private final List<ManagedChannel> connections;
  private final Workload puts;
  private final long periodNanos;
  private final Histogram latencies = new ConcurrentHistogram(LONGEST_NANOS, 3);
  private final Semaphore room = new Semaphore(MOST_IN_FLIGHT);
  private final AtomicReference<Status> failure = new AtomicReference<>();
  private int sent;

  PacedPuts(List<ManagedChannel> connections, Supplier<byte[]> requests, int perSecond) {
    this.connections = connections;
    this.puts = Workload.of(Call.PUT, requests);
    this.periodNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
  }

  @Override
  public Rate run(Duration warmUp, Duration window) throws InterruptedException {
    long start = System.nanoTime();
    for (long at = 0; at < warmUp.plus(window).toNanos(); at += periodNanos) {
      while (System.nanoTime() - start < at) {
        LockSupport.parkNanos(start + at - System.nanoTime());
      }
      room.acquire();
      put(start + at, at >= warmUp.toNanos());
    }
    if (!room.tryAcquire(MOST_IN_FLIGHT, LONGEST_NANOS, TimeUnit.NANOSECONDS)) {
      throw new IllegalStateException("not all puts were answered");
    }
    if (failure.get() != null) {
      throw new IllegalStateException("a put failed: " + failure.get());
    }
    return Rate.of(latencies, window);
  }

  private void put(long dueNanos, boolean counts) {
    puts.call(
        connections.get(sent++ % connections.size()),
        status -> {
          if (!status.isOk()) {
            failure.compareAndSet(null, status);
          } else if (counts) {
            latencies.recordValue(Math.min(LONGEST_NANOS, System.nanoTime() - dueNanos));
          }
          room.release();
        });
  }

  @Override
  public long calls() {
    return sent;
  }
}
