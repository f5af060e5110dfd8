package io.lodestone.ctl.admin;

import com.google.common.math.StatsAccumulator;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.client.AuthRetries;
import io.lodestone.ctl.connection.RpcFailure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts random keys of a fixed size, a limited number at a time, and measures how long each takes.
 * Used once.
 */
final class WriteLoad {
  private final List<Channel> members;
  private final PutRequest template;
  private final int keyBytes;
  private final int clients;
  private final Semaphore idleClients;

  @GuardedBy("this")
  private final StatsAccumulator seconds = new StatsAccumulator();

  @GuardedBy("this")
  private final Map<String, Integer> errors = new TreeMap<>();

  /**
   * What was measured of the puts that succeeded. Immutable.
   *
   * @param errors how often each error has occurred
   */
  record Measurement(
      double writesPerSecond,
      double slowestSeconds,
      double deviationSeconds,
      Map<String, Integer> errors) {}

  /**
   * @param keyBytes how many bytes follow the prefix
   */
  WriteLoad(List<Channel> members, ByteString prefix, int keyBytes, int valueBytes, int clients) {
    this.members = members;
    this.template =
        PutRequest.newBuilder()
            .setKey(prefix)
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build();
    this.keyBytes = keyBytes;
    this.clients = clients;
    this.idleClients = new Semaphore(clients);
  }

  /**
   * Puts for that long, at most at that rate. Time that the cluster has lost is not made up for.
   */
  Measurement atRate(int writesPerSecond, Duration duration) throws InterruptedException {
    Deadline end = Deadline.after(duration.toNanos(), TimeUnit.NANOSECONDS);
    long interval = TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
    AtomicLong due = new AtomicLong(System.nanoTime());
    return run(
        sent -> {
          long now = System.nanoTime();
          // A sleep takes longer than the interval of the large loads, so a few puts may follow at
          // once.
          TimeUnit.NANOSECONDS.sleep(
              due.updateAndGet(
                      last -> Math.max(last + interval, now - TimeUnit.MILLISECONDS.toNanos(10)))
                  - now);
          return !end.isExpired();
        });
  }

  /** Puts that many keys, as fast as the cluster takes them. */
  Measurement ofKeys(int count) throws InterruptedException {
    return run(sent -> sent < count);
  }

  private interface Pace {
    /** Waits until the next put is due; false if there is none. */
    boolean awaitNext(long sent) throws InterruptedException;
  }

  private Measurement run(Pace pace) throws InterruptedException {
    long start = System.nanoTime();
    try {
      for (long sent = 0; pace.awaitNext(sent); sent++) {
        idleClients.acquire();
        put(members.get((int) (sent % members.size())));
      }
    } finally {
      idleClients.acquireUninterruptibly(clients); // no put may arrive after the keys are deleted
    }
    return measurement(secondsSince(start));
  }

  private void put(Channel member) {
    ByteString suffix =
        ByteString.copyFrom(
            ByteBuffer.allocate(keyBytes).putLong(ThreadLocalRandom.current().nextLong()).array());
    PutRequest request = template.toBuilder().setKey(template.getKey().concat(suffix)).build();
    send(member, request, System.nanoTime(), 1);
  }

  private void send(Channel member, PutRequest request, long start, int attempt) {
    StreamObserver<PutResponse> outcome =
        new StreamObserver<>() {
          @Override
          public void onNext(PutResponse response) {
            succeeded(secondsSince(start));
          }

          @Override
          public void onError(Throwable failure) {
            if (attempt < AuthRetries.MOST_ATTEMPTS && RpcFailure.of(failure).isAuthRace()) {
              send(member, request, start, attempt + 1);
              return;
            }
            failed(failure);
            idleClients.release();
          }

          @Override
          public void onCompleted() {
            idleClients.release();
          }
        };
    try {
      KVGrpc.newStub(member)
          .withDeadlineAfter(CheckCommands.SLOW_CALL.toSeconds(), TimeUnit.SECONDS)
          .put(request, outcome);
    } catch (LodestoneException e) {
      outcome.onError(e); // the login has failed
    }
  }

  private synchronized void succeeded(double took) {
    seconds.add(took);
  }

  private synchronized void failed(Throwable failure) {
    errors.merge(RpcFailure.of(failure).getMessage(), 1, Integer::sum);
  }

  private synchronized Measurement measurement(double elapsedSeconds) {
    Map<String, Integer> counted = new TreeMap<>(errors);
    return seconds.count() == 0
        ? new Measurement(0, 0, 0, counted)
        : new Measurement(
            seconds.count() / elapsedSeconds,
            seconds.max(),
            seconds.populationStandardDeviation(),
            counted);
  }

  private static double secondsSince(long start) {
    return (System.nanoTime() - start) / 1e9;
  }
}
