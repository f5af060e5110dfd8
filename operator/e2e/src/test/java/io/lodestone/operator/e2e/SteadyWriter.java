package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * A client that keeps one connection, and puts a new key twenty times a second. It tries no write
 * twice. Thread-safe.
 */
final class SteadyWriter implements AutoCloseable {
  static final String PREFIX = "/steady/";

  private final ManagedChannel channel;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestWaitNanos = new AtomicLong();

  private SteadyWriter(Endpoint endpoint) {
    channel =
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()).usePlaintext().build();
  }

  /** Writes to the first endpoint, and returns once that works. */
  static SteadyWriter start(EtcdConnection cluster) {
    SteadyWriter writer = new SteadyWriter(cluster.endpoints().get(0));
    Future<?> unused =
        writer.thread.scheduleWithFixedDelay(writer::write, 0, 50, TimeUnit.MILLISECONDS);
    writer.awaitWrites();
    return writer;
  }

  private void write() {
    String key = PREFIX + UUID.randomUUID();
    try {
      // Like etcd's own client, it waits for a connection.
      PutResponse answer =
          KVGrpc.newBlockingStub(channel)
              .withWaitForReady()
              .withDeadlineAfter(20, TimeUnit.SECONDS)
              .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
      acknowledged.put(key, answer.getHeader().getRevision());
      long now = System.nanoTime();
      longestWaitNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
    } catch (StatusRuntimeException e) {
      failures.add(Instant.now() + " " + e.getMessage());
    }
  }

  /**
   * Waits for some more writes to succeed, and returns the longest time between two since the last
   * call.
   */
  @CanIgnoreReturnValue
  Duration awaitWrites() {
    int before = acknowledged.size();
    TestNamespace.eventually("more writes").until(() -> acknowledged.size() >= before + 10);
    return Duration.ofNanos(longestWaitNanos.getAndSet(0));
  }

  Set<String> keys() {
    return Set.copyOf(acknowledged.keySet());
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  /**
   * Every write that was acknowledged so far is in {@code cluster}, with the revision that it got.
   */
  void assertNothingLostIn(EtcdConnection cluster) {
    Map<String, Long> expected = new HashMap<>(acknowledged);
    Map<String, Long> found = revisions(cluster, PREFIX);
    expected.entrySet().removeAll(found.entrySet());
    assertThat(expected).as("lost writes").isEmpty();
  }

  /** The keys below a prefix that ends with a slash, each with the revision of its last change. */
  static Map<String, Long> revisions(EtcdConnection cluster, String prefix) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(end(prefix))
            .build();
    return cluster.read(KVGrpc.getRangeMethod(), all).getKvsList().stream()
        .collect(
            Collectors.toMap(found -> found.getKey().toStringUtf8(), KeyValue::getModRevision));
  }

  /** Deletes all that writers have written, and returns the revision of that. */
  static long deleteAll(EtcdConnection cluster) {
    return cluster
        .write(
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(PREFIX))
                .setRangeEnd(end(PREFIX))
                .build())
        .getHeader()
        .getRevision();
  }

  private static ByteString end(String prefix) {
    return ByteString.copyFromUtf8(prefix.replaceFirst("/$", "0"));
  }

  /** The HashKV that all members have at a revision. */
  static int hash(EtcdConnection cluster, long revision) {
    Set<Integer> hashes = new HashSet<>();
    for (Endpoint member : cluster.endpoints()) {
      assertThat(cluster.revision(member)).isGreaterThanOrEqualTo(revision);
      hashes.add(cluster.hashKv(member, revision).getHash());
    }
    assertThat(hashes).hasSize(1);
    return hashes.iterator().next();
  }

  /** Returns once the last write has ended. */
  void stop() {
    thread.shutdown();
    TestNamespace.eventually("the last write").until(thread::isTerminated);
  }

  @Override
  public void close() {
    stop();
    channel.shutdownNow();
  }
}
