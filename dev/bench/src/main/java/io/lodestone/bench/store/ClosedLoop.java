package io.lodestone.bench.store;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * So many clients, each of which sends its next call when the last one is answered. Calls answered
 * while the load warms up are not counted.
 */
final class ClosedLoop implements Load {
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final List<ManagedChannel> connections;
  private final Workload workload;
  private final Histogram latencies = new ConcurrentHistogram(LONGEST_NANOS, 3);
  private final AtomicReference<Status> failure = new AtomicReference<>();
  private final LongAdder answered = new LongAdder();
  private final CountDownLatch running;
  private final int clients;
  private volatile boolean counting;
  private volatile boolean stopping;

  ClosedLoop(
      List<ManagedChannel> connections,
      MethodDescriptor<byte[], byte[]> method,
      int clients,
      Supplier<byte[]> requests) {
    this(connections, clients, Workload.of(method, requests));
  }

  ClosedLoop(List<ManagedChannel> connections, int clients, Workload workload) {
    this.connections = connections;
    this.clients = clients;
    this.workload = workload;
    this.running = new CountDownLatch(clients);
  }

  @Override
  public Rate run(Duration warmUp, Duration window) throws InterruptedException {
    for (int client = 0; client < clients; client++) {
      new Client(connections.get(client % connections.size())).next();
    }
    TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
    counting = true;
    long start = System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(window.toNanos());
    counting = false;
    long elapsed = System.nanoTime() - start;
    stopping = true;
    running.await();
    if (failure.get() != null) {
      throw new IllegalStateException("a call failed: " + failure.get());
    }
    return Rate.of(latencies, Duration.ofNanos(elapsed));
  }

  @Override
  public long calls() {
    return answered.sum();
  }

  private final class Client {
    private final ManagedChannel connection;
    private long sentAt;

    Client(ManagedChannel connection) {
      this.connection = connection;
    }

    void next() {
      sentAt = System.nanoTime();
      workload.call(connection, this::ended);
    }

    private void ended(Status status) {
      answered.increment();
      if (!status.isOk()) {
        failure.compareAndSet(null, status);
      } else if (counting) {
        latencies.recordValue(System.nanoTime() - sentAt);
      }
      if (stopping || !status.isOk()) {
        running.countDown();
      } else {
        next();
      }
    }
  }
}
