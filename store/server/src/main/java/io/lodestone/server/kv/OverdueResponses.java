package io.lodestone.server.kv;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.call.UnreadResponses;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the responses that one connection has not taken, and that {@link ResponseMemoryLimit} no
 * longer lets others wait for. While they are many, its large reads wait, so that they do not fill
 * the memory step by step. Writes cannot be repeated, and are not held back. Thread-safe.
 */
@NullMarked
final class OverdueResponses {
  private static final int MEMORY_PART = 8;

  /** The default is for calls without a connection. */
  private static final Context.Key<OverdueResponses> KEY =
      Context.keyWithDefault("overdue responses", new OverdueResponses());

  private final MemoryLimiter limiter = MemoryLimiter.ofMemory(MEMORY_PART);

  /** Those of the connection whose call this thread serves. */
  static OverdueResponses current() {
    return KEY.get();
  }

  /** A share of {@code unread} for a call of this connection. */
  UnreadResponses.Share shareOf(UnreadResponses unread) {
    return unread.share(limiter);
  }

  /**
   * Runs {@code read}. If its response is large and the client is behind, drops the response, and
   * reads again once the client has caught up.
   */
  <T> CompletableFuture<T> readWhenCaughtUp(
      ToLongFunction<T> size, Supplier<CompletableFuture<T>> read) {
    Executor inCall = Context.current().fixedContextExecutor(MoreExecutors.directExecutor());
    return read.get()
        .thenCompose(
            response ->
                limiter.isFree() || size.applyAsLong(response) <= MemoryLimiter.SMALL_BYTES
                    ? CompletableFuture.completedFuture(response)
                    : limiter
                        .enter(0)
                        .thenComposeAsync(free -> readWhenCaughtUp(size, read), inCall));
  }

  /** Gives each call those of its connection. */
  static final class Interceptor implements ServerInterceptor {
    /** Weak keys are compared by identity, and a connection has one instance of its attributes. */
    private final LoadingCache<Attributes, OverdueResponses> byConnection =
        CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(OverdueResponses::new));

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      OverdueResponses overdue = byConnection.getUnchecked(call.getAttributes());
      return Contexts.interceptCall(Context.current().withValue(KEY, overdue), call, headers, next);
    }
  }
}
