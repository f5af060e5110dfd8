package io.lodestone.bench.migrate;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.concurrent.Threads;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients that write at a steady pace, one request at a time each. One that the source refuses for
 * good waits until the clients may move, and sends the same request to the destination.
 *
 * <p>All run on one event loop, so that they leave the cores to what is measured. Thread-safe.
 */
final class MovingWriters implements AutoCloseable {
  private static final long DEADLINE_SECONDS = 10;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final double NANOS_PER_SECOND = 1e9;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  /** A task that the loop scheduled itself would make it spin for the last half millisecond. */
  private final ScheduledExecutorService ticker =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("writers-tick"));

  private final List<ManagedChannel> source;
  private final List<ManagedChannel> destination;
  private final Path moved;
  private final Supplier<PutRequest> requests;
  private final double perSecond;
  private final List<Writer> writers;
  private final CountDownLatch arrived;
  private final CountDownLatch ended;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AcknowledgedWrites writes = new AcknowledgedWrites();
  private volatile Optional<IllegalStateException> failure = Optional.empty();
  private volatile boolean stopped;

  // Confined to the loop.
  private final Deque<Writer> idle = new ArrayDeque<>();
  private final Deque<Writer> refused = new ArrayDeque<>();
  private long tickNanos;
  private double permits;
  private boolean open;

  /** How long clients went without an acknowledged write, in milliseconds. */
  record Waits(double betweenAll, double slowest) {}

  /**
   * @param moved is there as soon as clients may move
   */
  MovingWriters(
      List<String> from,
      List<String> to,
      Path moved,
      int count,
      double perSecond,
      Supplier<PutRequest> requests) {
    this.source = from.stream().map(this::channel).toList();
    this.destination = to.stream().map(this::channel).toList();
    this.moved = moved;
    this.requests = requests;
    this.perSecond = perSecond;
    this.arrived = new CountDownLatch(count);
    this.ended = new CountDownLatch(count);
    this.writers = IntStream.range(0, count).mapToObj(Writer::new).toList();
    idle.addAll(writers);
  }

  private ManagedChannel channel(String endpoint) {
    return NettyChannelBuilder.forTarget(endpoint)
        .usePlaintext()
        .eventLoopGroup(loop)
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .build();
  }

  MovingWriters start() {
    tickNanos = System.nanoTime();
    var unused =
        ticker.scheduleAtFixedRate(() -> loop.execute(this::tick), 0, 1, TimeUnit.MILLISECONDS);
    return this;
  }

  AcknowledgedWrites writes() {
    return writes;
  }

  long acknowledged() {
    return acknowledged.get();
  }

  private void tick() {
    long now = System.nanoTime();
    permits = Math.min(writers.size(), permits + (now - tickNanos) * perSecond / NANOS_PER_SECOND);
    tickNanos = now;
    open = open || (!refused.isEmpty() && Files.exists(moved));
    while ((open || stopped) && !refused.isEmpty()) {
      refused.remove().move();
    }
    while ((permits >= 1 || stopped) && !idle.isEmpty()) {
      permits--;
      idle.remove().write(requests.get());
    }
  }

  /** One client. Confined to the loop, until it has arrived. */
  private final class Writer implements StreamObserver<PutResponse> {
    private final int number;
    private PutRequest put = PutRequest.getDefaultInstance();
    private boolean there;
    private long lastAtSource;
    private long firstAtDestination;

    Writer(int number) {
      this.number = number;
    }

    void move() {
      there = true;
      write(put);
    }

    void write(PutRequest request) {
      if (stopped) {
        ended.countDown();
        return;
      }
      put = request;
      List<ManagedChannel> members = there ? destination : source;
      KVGrpc.newStub(members.get(number % members.size()))
          .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
          .put(put, this);
    }

    @Override
    public void onNext(PutResponse response) {
      acknowledged.incrementAndGet();
      try {
        writes.add(response.getHeader().getRevision(), put.getKey());
      } catch (IllegalStateException e) {
        failure = Optional.of(e);
      }
      if (!there) {
        lastAtSource = System.nanoTime();
      } else if (firstAtDestination == 0) {
        firstAtDestination = System.nanoTime();
        arrived.countDown();
      }
    }

    @Override
    public void onCompleted() {
      idle.add(this);
    }

    @Override
    public void onError(Throwable cause) {
      if (!there && Status.fromThrowable(cause).getCode() == Status.Code.DATA_LOSS) {
        refused.add(this);
        destination.get(number % destination.size()).getState(true); // connects meanwhile
      } else {
        loop.execute(() -> write(put));
      }
    }
  }

  /** Returns when every writer has an acknowledged write at the destination. */
  Waits awaitArrival(Duration timeout) throws InterruptedException {
    if (!arrived.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(arrived.getCount() + " writers did not arrive");
    }
    long last = Long.MIN_VALUE;
    long first = Long.MAX_VALUE;
    long slowest = 0;
    for (Writer writer : writers) {
      last = Math.max(last, writer.lastAtSource);
      first = Math.min(first, writer.firstAtDestination);
      slowest = Math.max(slowest, writer.firstAtDestination - writer.lastAtSource);
    }
    return new Waits((first - last) / NANOS_PER_MILLI, slowest / NANOS_PER_MILLI);
  }

  /** When this returns, nothing more is written. */
  void stop() {
    stopped = true;
    Uninterruptibles.awaitUninterruptibly(ended);
  }

  /** Fails if a revision was acknowledged twice. */
  @Override
  public void close() {
    stopped = true;
    ticker.shutdownNow();
    source.forEach(ManagedChannel::shutdownNow);
    destination.forEach(ManagedChannel::shutdownNow);
    var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    failure.ifPresent(
        twice -> {
          throw twice;
        });
  }
}
