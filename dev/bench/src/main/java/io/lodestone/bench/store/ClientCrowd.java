package io.lodestone.bench.store;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Clients with a connection each. All watch one prefix, and each renews a lease of its own. */
final class ClientCrowd implements AutoCloseable {
  /** A key below the watched prefix. */
  static final ByteString WATCHED = ByteString.copyFromUtf8("watched/key");

  private static final long TTL_SECONDS = 15;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final List<ManagedChannel> connections = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final LongAdder events = new LongAdder();
  private final LongAdder resumed = new LongAdder();
  private final LongAdder created = new LongAdder();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  ClientCrowd(String endpoint, int clients) throws InterruptedException {
    for (int i = 0; i < clients; i++) {
      ManagedChannel connection =
          NettyChannelBuilder.forTarget(endpoint)
              .usePlaintext()
              .directExecutor()
              .disableRetry()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      connections.add(connection);
      keepLease(connection);
      new ResumingWatch(connection).open();
    }
    awaitCount(created, clients);
  }

  private void keepLease(ManagedChannel connection) {
    long id =
        LeaseGrpc.newBlockingStub(connection)
            .withWaitForReady()
            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
            .getID();
    StreamObserver<LeaseKeepAliveRequest> renewals =
        LeaseGrpc.newStub(connection)
            .leaseKeepAlive(
                observer(
                    response -> {
                      if (response.getTTL() <= 0) {
                        failure.compareAndSet(
                            null, new IllegalStateException("a lease has expired"));
                      }
                    },
                    cause -> failure.compareAndSet(null, cause)));
    var unused =
        timer.scheduleAtFixedRate(
            () -> renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build()),
            0,
            TTL_SECONDS / 3,
            TimeUnit.SECONDS);
  }

  /** A watch that is resumed if the proxy ends its stream, as etcd's client does it. */
  private final class ResumingWatch {
    private final ManagedChannel connection;
    private volatile long nextRevision;

    ResumingWatch(ManagedChannel connection) {
      this.connection = connection;
    }

    void open() {
      KeyRange prefix = KeyRange.prefix(ByteString.copyFromUtf8("watched/"));
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder()
              .setKey(prefix.start())
              .setRangeEnd(prefix.end())
              .setStartRevision(nextRevision);
      WatchGrpc.newStub(connection)
          .watch(observer(this::receive, cause -> resume()))
          .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    private void receive(WatchResponse response) {
      if (response.getCreated() && nextRevision == 0) {
        nextRevision = response.getHeader().getRevision() + 1;
        created.increment();
      }
      for (Event event : response.getEventsList()) {
        nextRevision = event.getKv().getModRevision() + 1;
        events.increment();
      }
    }

    private void resume() {
      if (!connection.isShutdown()) {
        resumed.increment();
        open();
      }
    }
  }

  /** How often the proxy has ended a watch stream. */
  long resumedWatches() {
    return resumed.sum();
  }

  private static <A> StreamObserver<A> observer(Consumer<A> responses, Consumer<Throwable> ended) {
    return new StreamObserver<>() {
      @Override
      public void onNext(A response) {
        responses.accept(response);
      }

      @Override
      public void onError(Throwable cause) {
        ended.accept(cause);
      }

      @Override
      public void onCompleted() {
        onError(new IllegalStateException("the proxy has ended a stream"));
      }
    };
  }

  List<ManagedChannel> connections() {
    return connections;
  }

  /** Fails if a keepalive stream has ended or a lease has expired since the clients came. */
  void awaitEvents(long total) throws InterruptedException {
    awaitCount(events, total);
  }

  private void awaitCount(LongAdder counter, long wanted) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (counter.sum() < wanted && failure.get() == null && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(5);
    }
    if (counter.sum() < wanted || failure.get() != null) {
      throw new IllegalStateException(
          "the clients have got " + counter + " of " + wanted + " responses", failure.get());
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    connections.forEach(ManagedChannel::shutdownNow);
  }
}
