package io.lodestone.bench.migrate;

import com.google.common.io.Closer;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.concurrent.BackgroundTask;
import java.io.IOException;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients that write at a steady pace, one request at a time each. One that the source refuses
 * waits until the clients may move, and sends the same request to the destination.
 *
 * <p>All run on one thread, and write HTTP/2 frames directly: grpc-java's client would take more of
 * the shared cores than the source does. Thread-safe.
 */
final class MovingWriters implements AutoCloseable {
  private static final long TICK_MILLIS = 1;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final double NANOS_PER_SECOND = 1e9;

  private final Closer closer = Closer.create();
  private final Selector selector = closer.register(Selector.open());
  private final Path moved;
  private final Supplier<PutRequest> requests;
  private final double perSecond;
  private final List<Writer> writers;
  private final CountDownLatch arrived;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AcknowledgedWrites writes = new AcknowledgedWrites();
  private final BackgroundTask<Boolean> loop;
  private volatile boolean stopped;

  // Confined to the loop.
  private final List<MemberPuts> members = new ArrayList<>();
  private final Deque<Writer> idle = new ArrayDeque<>();
  private final Deque<Writer> refused = new ArrayDeque<>();
  private long tickNanos = System.nanoTime();
  private double permits;
  private boolean open;

  /** How long clients went without an acknowledged write, in milliseconds. */
  record Waits(double betweenAll, double slowest) {}

  /**
   * Begins to write.
   *
   * @param moved is there as soon as clients may move
   */
  MovingWriters(
      List<String> from,
      List<String> to,
      Path moved,
      int count,
      double perSecond,
      Supplier<PutRequest> requests)
      throws IOException {
    List<MemberPuts> source = from.stream().map(this::member).toList();
    List<MemberPuts> destination = to.stream().map(this::member).toList();
    this.moved = moved;
    this.requests = requests;
    this.perSecond = perSecond;
    this.arrived = new CountDownLatch(count);
    this.writers =
        IntStream.range(0, count)
            .mapToObj(n -> new Writer(source.get(n % from.size()), destination.get(n % to.size())))
            .toList();
    idle.addAll(writers);
    this.loop = BackgroundTask.start("writers", this::run);
  }

  private MemberPuts member(String endpoint) {
    MemberPuts member = new MemberPuts(endpoint, selector);
    closer.register(member::close);
    members.add(member);
    return member;
  }

  AcknowledgedWrites writes() {
    return writes;
  }

  long acknowledged() {
    return acknowledged.get();
  }

  private boolean run() throws IOException {
    while (!Thread.currentThread().isInterrupted()
        && (!stopped || idle.size() + refused.size() < writers.size())) {
      if (!stopped) {
        sendWhatIsDue();
      }
      for (MemberPuts member : members) {
        member.flush();
      }
      selector.selectedKeys().clear();
      selector.select(TICK_MILLIS);
      for (MemberPuts member : members) {
        member.read();
      }
    }
    return true;
  }

  private void sendWhatIsDue() throws IOException {
    long now = System.nanoTime();
    permits = Math.min(writers.size(), permits + (now - tickNanos) * perSecond / NANOS_PER_SECOND);
    tickNanos = now;
    open = open || (!refused.isEmpty() && Files.exists(moved));
    if (open) {
      for (int left = refused.size(); left > 0; left--) {
        refused.remove().move();
      }
    } else if (!refused.isEmpty()) {
      boolean unused = refused.getLast().destination.connect(); // meanwhile
    }
    for (; permits >= 1 && !idle.isEmpty(); permits--) {
      idle.remove().write(requests.get());
    }
  }

  /** One client. Confined to the loop, until it has arrived. */
  private final class Writer implements MemberPuts.Outcome {
    private final MemberPuts source;
    private final MemberPuts destination;
    private PutRequest put = PutRequest.getDefaultInstance();
    private boolean there;
    private long lastAtSource;
    private long firstAtDestination;

    Writer(MemberPuts source, MemberPuts destination) {
      this.source = source;
      this.destination = destination;
    }

    void move() throws IOException {
      there = true;
      write(put);
    }

    void write(PutRequest request) throws IOException {
      put = request;
      (there ? destination : source).put(put, this);
    }

    @Override
    public void acknowledged(long revision) {
      acknowledged.incrementAndGet();
      writes.add(revision, put.getKey());
      if (!there) {
        lastAtSource = System.nanoTime();
      } else if (firstAtDestination == 0) {
        firstAtDestination = System.nanoTime();
        arrived.countDown();
      }
      idle.add(this);
    }

    @Override
    public void refused() {
      refused.add(this);
    }
  }

  /** Returns when every writer has an acknowledged write at the destination. */
  Waits awaitArrival(Duration timeout) throws InterruptedException {
    if (!arrived.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      loop.throwIfFailed();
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

  /** When this returns, nothing more is written. Fails if a revision was acknowledged twice. */
  void stop() throws IOException, InterruptedException {
    stopped = true;
    boolean unused = loop.result();
  }

  @Override
  public void close() throws IOException {
    loop.close();
    closer.close();
  }
}
