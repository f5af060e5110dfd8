package io.lodestone.cli.demo;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A client that writes numbered orders in the background, and retries each until it is
 * acknowledged. Thread-safe.
 */
@NullMarked
final class OrderWriter implements AutoCloseable {
  private static final ByteString ORDER = ByteString.copyFromUtf8("{\"state\":\"open\"}");
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final long TIMEOUT_SECONDS = 30;

  /** A fenced cluster answers with DATA_LOSS. */
  private static final Set<Status.Code> RETRIED =
      Set.of(Status.Code.DATA_LOSS, Status.Code.UNAVAILABLE);

  private final Supplier<Channel> cluster;
  private final AtomicLong acknowledged = new AtomicLong();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final FutureTask<Long> writing = new FutureTask<>(this::writeUntilStopped);

  private OrderWriter(Supplier<Channel> cluster) {
    this.cluster = cluster;
  }

  /** Starts a writer, which asks {@code cluster} where to send each attempt. */
  static OrderWriter start(Supplier<Channel> cluster) {
    OrderWriter writer = new OrderWriter(cluster);
    Threads.daemon("demo-orders", writer.writing).start();
    return writer;
  }

  private long writeUntilStopped() {
    while (!Uninterruptibles.awaitUninterruptibly(stop, PAUSE)) {
      ByteString key = ByteString.copyFromUtf8("/orders/" + acknowledged());
      try {
        PutResponse unused =
            KVGrpc.newBlockingStub(cluster.get())
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder().setKey(key).setValue(ORDER).build());
        acknowledged.incrementAndGet();
      } catch (StatusRuntimeException e) {
        if (!RETRIED.contains(e.getStatus().getCode())) {
          throw e;
        }
      }
    }
    return acknowledged();
  }

  /** The number of orders so far. Each has a key of its own. */
  long acknowledged() {
    return acknowledged.get();
  }

  /** Stops writing, and returns the number of orders. Fails if a write has failed for good. */
  @CanIgnoreReturnValue
  long finish() {
    stop.countDown();
    return Objects.requireNonNull(Futures.getUnchecked(writing));
  }

  @Override
  public void close() {
    finish();
  }
}
