package io.lodestone.server.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.lodestone.api.ErrorCode;
import io.lodestone.ports.call.Caller;
import io.lodestone.ports.call.CallerInterceptor;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Delays a call if another member has issued its token, until this member has applied that login.
 * So a token is valid on every member as soon as its owner has it, as in etcd. Unlike in etcd, a
 * token of another cluster, whose index this log may never reach, waits only for a read barrier.
 * Thread-safe; must run after {@link CallerInterceptor}.
 */
public final class TokenInterceptor implements ServerInterceptor {
  private static final long POLL_MILLIS = 2;

  private final ToLongFunction<String> needed;
  private final LongSupplier applied;
  private final Supplier<CompletableFuture<Void>> readBarrier;
  private final Duration timeout;
  private final ScheduledExecutorService timer;

  /**
   * @param needed the index of the log that a token needs
   * @param applied the index that this member has applied
   * @param readBarrier completes once this member has applied every login that was answered
   * @param timeout how long to wait; then the token is checked with the logins applied so far
   * @param timer starts calls that had to wait
   */
  public TokenInterceptor(
      ToLongFunction<String> needed,
      LongSupplier applied,
      Supplier<CompletableFuture<Void>> readBarrier,
      Duration timeout,
      ScheduledExecutorService timer) {
    this.needed = needed;
    this.applied = applied;
    this.readBarrier = readBarrier;
    this.timeout = timeout;
    this.timer = timer;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    long index = Caller.current().token().map(needed::applyAsLong).orElse(0L);
    if (isApplied(index)) {
      return next.startCall(call, headers);
    }
    Later<Q> later = new Later<>();
    Runnable start = () -> later.start(next.startCall(call, headers));
    CompletableFuture<Void> barrier = readBarrier.get();
    BooleanSupplier decidable =
        () -> isApplied(index) || (barrier.isDone() && !barrier.isCompletedExceptionally());
    checkToken(
        call, decidable, System.nanoTime() + timeout.toNanos(), Context.current().wrap(start));
    return later;
  }

  private boolean isApplied(long index) {
    return Long.compareUnsigned(index, applied.getAsLong()) <= 0;
  }

  private void checkToken(
      ServerCall<?, ?> call, BooleanSupplier decidable, long deadlineNanos, Runnable start) {
    if (decidable.getAsBoolean() || System.nanoTime() - deadlineNanos >= 0) {
      start.run();
      return;
    }
    try {
      var unused =
          timer.schedule(
              () -> checkToken(call, decidable, deadlineNanos, start),
              POLL_MILLIS,
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      call.close(ErrorCode.STOPPED.toStatus(), new Metadata());
    }
  }

  /**
   * Keeps the events that arrive before the call is started, and then passes them on one at a time.
   */
  private static final class Later<Q> extends ServerCall.Listener<Q> {
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    /** How many events wait; one more until the call is started. */
    private final AtomicInteger waiting = new AtomicInteger(1);

    private volatile ServerCall.Listener<Q> started;

    private void start(ServerCall.Listener<Q> service) {
      started = service;
      while (waiting.decrementAndGet() > 0) {
        events.remove().run();
      }
    }

    private void add(Runnable event) {
      events.add(event);
      if (waiting.getAndIncrement() > 0) {
        return;
      }
      do {
        events.remove().run();
      } while (waiting.decrementAndGet() > 0);
    }

    @Override
    public void onMessage(Q message) {
      add(() -> started.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      add(() -> started.onHalfClose());
    }

    @Override
    public void onCancel() {
      add(() -> started.onCancel());
    }

    @Override
    public void onComplete() {
      add(() -> started.onComplete());
    }

    @Override
    public void onReady() {
      add(() -> started.onReady());
    }
  }
}
