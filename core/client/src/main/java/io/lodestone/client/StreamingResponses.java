package io.lodestone.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/**
 * Receives the responses of a streaming gRPC call, for one thread that takes them. At most {@code
 * prefetch} responses wait in memory, besides small ones if their size is known. Then HTTP/2 flow
 * control slows the server down.
 */
public final class StreamingResponses<Q, A> implements AutoCloseable {
  /** So much may wait without counting. Each small response would otherwise wake two threads. */
  private static final int UNCOUNTED_BYTES = 128 << 10;

  /** The memory that a waiting response takes in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 100;

  private final String what;
  private final ClientCall<Q, A> call;
  private final BlockingQueue<Arrival<A>> arrivals = new LinkedBlockingQueue<>();
  private final ToIntFunction<A> size;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final int batch;
  private final Credit taken = new Credit();
  private boolean over;

  private sealed interface Arrival<A> {}

  /**
   * @param counted whether another response is requested only when this one is taken
   */
  private record Answer<A>(A message, long bytes, boolean counted) implements Arrival<A> {}

  private record Closed<A>(Status status) implements Arrival<A> {}

  private StreamingResponses(
      String what, ClientCall<Q, A> call, int prefetch, ToIntFunction<A> size) {
    this.what = what;
    this.size = size;
    this.call = call;
    this.batch = (prefetch + 1) / 2;
  }

  /** Starts {@code call}; the caller still has to send its requests. */
  public static <Q, A> StreamingResponses<Q, A> start(
      String what, ClientCall<Q, A> call, int prefetch) {
    return start(what, call, prefetch, response -> UNCOUNTED_BYTES);
  }

  /** The same for responses whose {@code size} in bytes is known. */
  static <Q, A> StreamingResponses<Q, A> start(
      String what, ClientCall<Q, A> call, int prefetch, ToIntFunction<A> size) {
    StreamingResponses<Q, A> inbound = new StreamingResponses<>(what, call, prefetch, size);
    call.start(inbound.new Listener(), new Metadata());
    call.request(prefetch);
    return inbound;
  }

  public void send(Q request) {
    call.sendMessage(request);
  }

  void halfClose() {
    call.halfClose();
  }

  /**
   * The next response; empty if none came within {@code maxWait} or the stream is {@link #isOver}.
   * If the call has failed, throws its failure.
   */
  public Optional<A> poll(Duration maxWait) throws InterruptedException {
    if (over) {
      return Optional.empty();
    }
    Arrival<A> arrival = arrivals.poll(maxWait.toNanos(), TimeUnit.NANOSECONDS);
    if (arrival instanceof Answer<A> answer) {
      waitingBytes.addAndGet(-answer.bytes());
      if (answer.counted()) {
        taken.add();
      }
      return Optional.of(answer.message());
    }
    if (arrival instanceof Closed<A> closed) {
      over = true;
      if (!closed.status().isOk()) {
        throw CallFailures.of(what, closed.status(), closed.status().asRuntimeException());
      }
    }
    return Optional.empty();
  }

  /**
   * Requests several responses at once, since a request can wake the transport's thread. Two of
   * these never hold back all of the prefetch. Confined to one thread.
   */
  private final class Credit {
    private int responses;

    void add() {
      if (++responses == batch) {
        responses = 0;
        call.request(batch);
      }
    }
  }

  /** True once the server has ended the stream without a failure and all of it was polled. */
  public boolean isOver() {
    return over;
  }

  @Override
  public void close() {
    call.cancel("no longer needed", null);
  }

  private final class Listener extends ClientCall.Listener<A> {
    private final Credit uncounted = new Credit();

    @Override
    public void onMessage(A message) {
      long bytes = (long) size.applyAsInt(message) + OVERHEAD_BYTES;
      boolean counted = waitingBytes.addAndGet(bytes) > UNCOUNTED_BYTES;
      arrivals.add(new Answer<>(message, bytes, counted));
      if (!counted) {
        uncounted.add();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      arrivals.add(new Closed<>(status));
    }
  }
}
