package io.lodestone.server.kv;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.auth.Identity;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.keyspace.ResponseMemory;
import io.lodestone.ports.call.Caller;
import io.lodestone.ports.call.ReadOnlyTxns;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.server.call.Access;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.metrics.KeyspaceMetrics;
import io.lodestone.server.proposal.Proposals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers reads from a read view of the engine. A single key is read on the calling thread. Ranges,
 * and reads that must wait for memory, run in {@code pool}. If this thread pool is full, the answer
 * is TOO_MANY_REQUESTS. Thread-safe.
 */
public final class RangeReads {
  private final Engine engine;
  private final Proposals proposals;
  private final Access access;
  private final ResponseHeaders headers;
  private final KeyspaceMetrics metrics;
  private final ResponseMemoryLimit answers;
  private final Executor pool;

  public RangeReads(
      Engine engine,
      Proposals proposals,
      Access access,
      ResponseHeaders headers,
      KeyspaceMetrics metrics,
      ResponseMemoryLimit answers,
      Executor pool) {
    this.engine = engine;
    this.proposals = proposals;
    this.access = access;
    this.headers = headers;
    this.metrics = metrics;
    this.answers = answers;
    this.pool = pool;
  }

  /**
   * Reads a range. The calling user is determined only once this member has everything that a
   * linearizable read must see, which includes users.
   */
  CompletableFuture<RangeAnswer> range(RangeRequest request) {
    return range(Caller.current(), request);
  }

  /** The same for a call that has begun on another thread. */
  CompletableFuture<RangeAnswer> range(Caller caller, RangeRequest request) {
    return range(() -> access.user(caller), request);
  }

  /** The same in the name of {@code user}. */
  public CompletableFuture<RangeResponse> range(Identity user, RangeRequest request) {
    return range(() -> user, request).thenApply(RangeAnswer::toResponse);
  }

  private CompletableFuture<RangeAnswer> range(Supplier<Identity> who, RangeRequest request) {
    Function<ResponseMemory, RangeAnswer> read =
        memory -> {
          Identity user = who.get();
          access.checkRange(user, request.getKey(), request.getRangeEnd());
          RangeAnswer response = inView(view -> range(view, request, memory));
          access.checkStillValid(user);
          return response;
        };
    CompletableFuture<Void> ready = readyFor(request.getSerializable());
    return timed(request.getRangeEnd().isEmpty() ? here(ready, read) : pooled(ready, read));
  }

  /**
   * Reads on the event loop of the call or in the pool, but not on the thread that completes {@code
   * ready}, which has other work to do.
   */
  private <T> CompletableFuture<T> here(
      CompletableFuture<Void> ready, Function<ResponseMemory, T> read) {
    if (ready.isDone()) {
      return ready.thenCompose(done -> nowOrPooled(read));
    }
    return EventLoops.current()
        .map(thread -> ready.thenComposeAsync(done -> nowOrPooled(read), thread))
        .orElseGet(() -> pooled(ready, read));
  }

  private <T> CompletableFuture<T> nowOrPooled(Function<ResponseMemory, T> read) {
    CompletableFuture<T> answer = answers.buildWhenAdmitted(read, pool);
    return answer.isDone()
        ? answer
        : answer.exceptionally(
            failure -> {
              throw refusal(failure);
            });
  }

  private <T> CompletableFuture<T> timed(CompletableFuture<T> answer) {
    if (answer.isDone()) {
      return answer;
    }
    long began = System.nanoTime();
    return answer.whenComplete((done, failure) -> metrics.took(System.nanoTime() - began));
  }

  private RangeAnswer range(EngineView view, RangeRequest request, ResponseMemory memory) {
    metrics.ranged();
    return new RangeAnswer(headers.at(view.revision()), view.encodedRange(request, memory));
  }

  CompletableFuture<TxnResponse> txn(TxnRequest request) {
    Caller caller = Caller.current();
    return timed(
        pooled(
            readyFor(ReadOnlyTxns.isSerializable(request)),
            memory -> {
              Identity user = access.user(caller);
              access.checkTxn(user, request);
              TxnResponse response = inView(view -> txn(view, request, memory));
              access.checkStillValid(user);
              return response;
            }));
  }

  private TxnResponse txn(EngineView view, TxnRequest request, ResponseMemory memory) {
    TxnResponse response = view.readOnly(request, memory);
    metrics.transacted(request, response);
    return response.toBuilder().setHeader(headers.at(view.revision())).build();
  }

  private <T> T inView(Function<EngineView, T> read) {
    try (EngineView view = engine.view()) {
      return read.apply(view);
    }
  }

  private CompletableFuture<Void> readyFor(boolean serializable) {
    return serializable ? CompletableFuture.completedFuture(null) : barrier();
  }

  private CompletableFuture<Void> barrier() {
    CompletableFuture<Void> barrier = proposals.readBarrier();
    if (barrier.isDone() && !barrier.isCompletedExceptionally()) {
      return barrier;
    }
    return barrier.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            metrics.readIndexFailed();
          }
          if (isTimeout(failure)) {
            metrics.readIndexSlow();
          }
        });
  }

  private static boolean isTimeout(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof StoreException known && known.code() == ErrorCode.TIMEOUT;
  }

  private <T> CompletableFuture<T> pooled(
      CompletableFuture<Void> ready, Function<ResponseMemory, T> read) {
    return ready
        .thenComposeAsync(done -> answers.buildWhenAdmitted(read, pool), pool)
        .exceptionally(
            failure -> {
              throw refusal(failure);
            });
  }

  /**
   * Runs {@code read} on a thread of {@code pool}. Fails with TOO_MANY_REQUESTS if the pool is
   * full.
   */
  static <T> CompletableFuture<T> inPool(Executor pool, Supplier<T> read) {
    return CompletableFuture.completedFuture(read)
        .thenApplyAsync(Supplier::get, pool)
        .exceptionally(
            failure -> {
              throw refusal(failure);
            });
  }

  private static RuntimeException refusal(Throwable failure) {
    return failure.getCause() instanceof RejectedExecutionException
        ? new StoreException(ErrorCode.TOO_MANY_REQUESTS)
        : new CompletionException(failure);
  }
}
