package io.lodestone.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.concurrent.Threads;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Puts at a steady rate until it is closed, and remembers when each revision was acknowledged.
 * Thread-safe.
 */
final class PacedWriter implements AutoCloseable {
  private static final int MOST_IN_FLIGHT = 2048;
  private static final int KEYS = 100_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

  private final NavigableMap<Long, Long> nanosByRevision = new ConcurrentSkipListMap<>();
  private final Recorder latencyNanos = new Recorder(2);
  private final Semaphore inFlight = new Semaphore(MOST_IN_FLIGHT);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("paced-writer"));
  private final KVGrpc.KVFutureStub kv;
  private final int perSecond;
  private final long beganNanos = System.nanoTime();
  private long due;

  PacedWriter(Channel channel, int perSecond) {
    this.kv = KVGrpc.newFutureStub(channel);
    this.perSecond = perSecond;
    var unused = timer.scheduleAtFixedRate(this::send, 0, 1, TimeUnit.MILLISECONDS);
  }

  /**
   * Leaves out the puts for which the server has no room. Latency counts from when a put was due.
   */
  private void send() {
    for (long until = (System.nanoTime() - beganNanos) / 1000 * perSecond / 1_000_000;
        due < until;
        due++) {
      if (inFlight.tryAcquire()) {
        long dueNanos = beganNanos + (due + 1) * 1_000_000_000L / perSecond;
        ListenableFuture<PutResponse> put =
            kv.put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("load/" + due % KEYS))
                    .setValue(VALUE)
                    .build());
        put.addListener(inFlight::release, MoreExecutors.directExecutor());
        put.addListener(
            () -> latencyNanos.recordValue(Math.max(0, System.nanoTime() - dueNanos)),
            MoreExecutors.directExecutor());
        var unused =
            Futures.transform(
                put,
                done -> nanosByRevision.put(done.getHeader().getRevision(), System.nanoTime()),
                MoreExecutors.directExecutor());
      }
    }
  }

  long lastRevision() {
    return nanosByRevision.lastKey();
  }

  /** The acknowledged puts in a second. */
  double rate() {
    return nanosByRevision.size() * 1e9 / (nanosByRevision.lastEntry().getValue() - beganNanos);
  }

  /** For how long puts were acknowledged after {@code revision}. */
  double secondsAfter(long revision) {
    return (nanosByRevision.lastEntry().getValue()
            - nanosByRevision.floorEntry(revision).getValue())
        / 1e9;
  }

  /** How long ago the first put after {@code revision} was acknowledged; 0 if there is none. */
  double secondsSinceNext(long revision) {
    return Optional.ofNullable(nanosByRevision.higherEntry(revision))
        .map(next -> (System.nanoTime() - next.getValue()) / 1e9)
        .orElse(0.0);
  }

  /** Returns the latencies in nanoseconds since the last call. */
  Histogram takeLatencies() {
    return latencyNanos.getIntervalHistogram();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
