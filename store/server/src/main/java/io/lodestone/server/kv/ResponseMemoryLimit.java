package io.lodestone.server.kv;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.mvcc.keyspace.ResponseMemory;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.call.UnreadResponses;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.server.call.UnaryResponses;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Limits the memory of large responses that clients have not received yet. If too much memory is in
 * use, new reads wait. Without this limit, a few hundred values of a megabyte at once would stop
 * the store. Thread-safe.
 */
public final class ResponseMemoryLimit {
  /** A response may always grow to this size, whatever memory is free. */
  private static final int ALWAYS_BYTES = 256 << 10;

  private final MemoryLimiter limiter;
  private final UnreadResponses unread;

  /**
   * The memory that is reserved for a response that is not built yet: as much as the largest recent
   * one took.
   */
  private volatile long usualBytes;

  private final Object lock = new Object();

  /**
   * Completes once no response is being built that was too large to be built together with others.
   */
  @GuardedBy("lock")
  private CompletableFuture<Void> lastAlone = CompletableFuture.completedFuture(null);

  public ResponseMemoryLimit(MemoryLimiter limiter) {
    this.limiter = limiter;
    this.unread = new UnreadResponses(limiter);
  }

  /**
   * Responds to a read like {@link UnaryResponses#sendFrom}, but may repeat {@code handler}. The
   * response counts until the client has received it or disconnects.
   */
  <T extends MessageLite> void sendFrom(
      StreamObserver<T> out, Supplier<CompletableFuture<T>> handler) {
    sendFrom(out, MessageLite::getSerializedSize, handler);
  }

  /** The same for responses whose size {@code size} returns. */
  <T> void sendFrom(
      StreamObserver<T> out, ToLongFunction<T> size, Supplier<CompletableFuture<T>> handler) {
    OverdueResponses overdue = OverdueResponses.current();
    send(out, size, () -> overdue.readWhenCaughtUp(size, handler), MoreExecutors.directExecutor());
  }

  /**
   * The same for a write, which completes on the apply thread. The call's event loop sends the
   * response, so that the apply thread can begin its next batch.
   */
  <T extends MessageLite> void sendOnEventLoop(
      StreamObserver<T> out, Supplier<CompletableFuture<T>> handler) {
    send(
        out,
        MessageLite::getSerializedSize,
        handler,
        EventLoops.current().orElseGet(MoreExecutors::directExecutor));
  }

  private <T> void send(
      StreamObserver<T> out,
      ToLongFunction<T> size,
      Supplier<CompletableFuture<T>> handler,
      Executor sender) {
    ServerCallStreamObserver<T> call = (ServerCallStreamObserver<T>) out;
    UnreadResponses.Share answer = OverdueResponses.current().shareOf(unread);
    call.setOnCloseHandler(answer::close);
    call.setOnCancelHandler(answer::close);
    UnaryResponses.sendFrom(
        out,
        () ->
            handler
                .get()
                .thenApply(
                    message -> {
                      count(answer, size.applyAsLong(message));
                      return message;
                    }),
        sender);
  }

  /**
   * Counts a response of a stream. Returns what to run once the client has taken it, or is gone.
   */
  Runnable countUntilTaken(long bytes, OverdueResponses ofClient) {
    UnreadResponses.Share response = ofClient.shareOf(unread);
    count(response, bytes);
    return response::close;
  }

  boolean hasMemory() {
    return limiter.isFree();
  }

  /** Maximum size of a response. A larger one is refused with RESPONSE_TOO_LARGE. */
  long largestBytes() {
    return limiter.mostBytes();
  }

  /**
   * Builds a response. One that grows beyond the free memory fails with TOO_MANY_REQUESTS, unless
   * it is the only one.
   */
  private <T> T make(Function<ResponseMemory, T> read, boolean alone) {
    try (Growing memory = new Growing(alone)) {
      return read.apply(memory);
    }
  }

  /**
   * Builds a response: at once if memory is free. If it does not fit together with the others, it
   * is built again later, in {@code pool}.
   */
  <T> CompletableFuture<T> buildWhenAdmitted(Function<ResponseMemory, T> read, Executor pool) {
    if (!hasMemory()) {
      return whenAdmitted(() -> make(read, false), pool)
          .exceptionallyCompose(e -> retry(e, read, pool));
    }
    try {
      return CompletableFuture.completedFuture(make(read, false));
    } catch (StoreException e) {
      return retry(e, read, pool);
    }
  }

  private <T> CompletableFuture<T> retry(
      Throwable failure, Function<ResponseMemory, T> read, Executor pool) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof StoreException refusal && refusal.code() == ErrorCode.TOO_MANY_REQUESTS
        ? makeAlone(read, pool)
        : CompletableFuture.failedFuture(cause);
  }

  /** Builds a large response after the previous large one is complete. */
  private <T> CompletableFuture<T> makeAlone(Function<ResponseMemory, T> read, Executor pool) {
    synchronized (lock) {
      CompletableFuture<T> answer =
          lastAlone.thenCompose(done -> whenAdmitted(() -> make(read, true), pool));
      lastAlone = answer.handle((made, failure) -> null);
      return answer;
    }
  }

  /**
   * Runs {@code propose} once memory is free, and reserves {@code bytes} until there is a response.
   */
  <T> CompletableFuture<T> reserving(long bytes, Supplier<CompletableFuture<T>> propose) {
    if (bytes <= MemoryLimiter.SMALL_BYTES) {
      return propose.get();
    }
    return limiter
        .enter(bytes)
        .thenCompose(in -> propose.get())
        .whenComplete((answer, failure) -> limiter.release(bytes));
  }

  /** Counts the memory of a response that is being built. {@code unread} counts a complete one. */
  private final class Growing implements ResponseMemory, AutoCloseable {
    private final boolean alone;
    private long bytes;

    private Growing(boolean alone) {
      this.alone = alone;
    }

    @Override
    public void take(long more) {
      if (bytes + more > largestBytes()) {
        throw new StoreException(ErrorCode.RESPONSE_TOO_LARGE);
      }
      bytes += more;
      if (!limiter.take(more) && !alone && bytes > ALWAYS_BYTES) {
        throw new StoreException(ErrorCode.TOO_MANY_REQUESTS);
      }
    }

    @Override
    public void close() {
      limiter.release(bytes);
    }
  }

  /** Reads in {@code pool} once there is free memory for the result. */
  <T> CompletableFuture<T> whenAdmitted(Supplier<T> read, Executor pool) {
    long reserved = usualBytes;
    CompletableFuture<T> answer = new CompletableFuture<>();
    var unused =
        limiter
            .enter(reserved)
            .thenRunAsync(() -> complete(answer, read), pool)
            .whenComplete(
                (done, rejected) -> {
                  limiter.release(reserved);
                  if (rejected != null) {
                    answer.completeExceptionally(rejected);
                  }
                });
    return answer;
  }

  /** Builds a response. When this returns, the response is sent, and {@code unread} counts it. */
  private static <T> void complete(CompletableFuture<T> answer, Supplier<T> read) {
    try {
      answer.complete(read.get());
    } catch (RuntimeException | Error e) {
      answer.completeExceptionally(e);
    }
  }

  /** Must be called like {@link UnreadResponses#tick}. */
  public void tick() {
    unread.tick();
  }

  private void count(UnreadResponses.Share response, long bytes) {
    if (bytes > MemoryLimiter.SMALL_BYTES) {
      usualBytes = Math.max(bytes, usualBytes - usualBytes / 8);
      response.add(bytes);
    }
  }
}
