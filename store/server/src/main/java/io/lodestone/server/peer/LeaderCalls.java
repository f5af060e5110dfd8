package io.lodestone.server.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.raft.Consensus;
import io.lodestone.raft.ConsensusException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends a request to the leader, which may be this member. If there is no leader, or if the leader
 * changes, the request is repeated until the timeout. Thread-safe; never blocks.
 */
public final class LeaderCalls {
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          100,
          TimeUnit.MILLISECONDS,
          Executors.newCachedThreadPool(Threads.daemons("leader-retry")));

  private final Supplier<Optional<Consensus<ApplyResult>>> consensus;
  private final Duration timeout;

  /**
   * {@code consensus} is empty before the member takes part; {@code timeout} limits one request.
   */
  public LeaderCalls(Supplier<Optional<Consensus<ApplyResult>>> consensus, Duration timeout) {
    this.consensus = consensus;
    this.timeout = timeout;
  }

  /** Sends a request to the leader. Fails with an error of etcd: that of the leader, or TIMEOUT. */
  CompletableFuture<ByteString> ask(PeerRequest request) {
    return ask(request, System.nanoTime() + timeout.toNanos());
  }

  private CompletableFuture<ByteString> ask(PeerRequest request, long deadlineNanos) {
    return askOnce(request)
        .exceptionallyCompose(
            failure -> {
              RuntimeException told = toEtcdError(failure);
              boolean over = System.nanoTime() - deadlineNanos >= 0;
              return over || !isOfNoLeader(told)
                  ? CompletableFuture.failedFuture(over ? timedOut(told) : told)
                  : CompletableFuture.supplyAsync(() -> request, LATER)
                      .thenCompose(again -> ask(again, deadlineNanos));
            });
  }

  private CompletableFuture<ByteString> askOnce(PeerRequest request) {
    Optional<Consensus<ApplyResult>> log = consensus.get();
    long leader = log.map(Consensus::leader).orElse(0L);
    return leader == 0
        ? CompletableFuture.failedFuture(new StoreException(ErrorCode.NO_LEADER))
        : log.get().ask(leader, request.encoded()).thenApply(ByteString::copyFrom);
  }

  /**
   * Whether nothing was done, because the requested member does not lead, or because there is no
   * leader.
   */
  private static boolean isOfNoLeader(RuntimeException failure) {
    return failure instanceof StoreException known
        && (known.code() == ErrorCode.NO_LEADER || known.code() == ErrorCode.NOT_LEADER);
  }

  private static RuntimeException timedOut(RuntimeException last) {
    return isOfNoLeader(last) ? new StoreException(ErrorCode.TIMEOUT) : last;
  }

  private static RuntimeException toEtcdError(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof ConsensusException known)) {
      return cause instanceof RuntimeException unchecked
          ? unchecked
          : new CompletionException(cause);
    }
    return switch (known.reason()) {
      case REFUSED -> refused(String.valueOf(known.getMessage()));
      case NO_LEADER -> new StoreException(ErrorCode.NO_LEADER);
      case STOPPED -> new StoreException(ErrorCode.STOPPED);
      case TOO_MANY_REQUESTS -> new StoreException(ErrorCode.TOO_MANY_REQUESTS);
      case TIMED_OUT, CHANGE_IN_PROGRESS, NO_PROGRESS -> new StoreException(ErrorCode.TIMEOUT);
    };
  }

  /**
   * The error for a refusal by the leader. If etcd has no code for it, it has the leader's message.
   */
  private static RuntimeException refused(String words) {
    boolean unmapped = words.equals(ErrorCode.NOT_ENOUGH_STARTED_MEMBERS.text());
    return ErrorCode.ofText(words)
        .filter(code -> !unmapped)
        .<RuntimeException>map(StoreException::new)
        .orElseGet(() -> Status.UNKNOWN.withDescription(words).asRuntimeException());
  }

  /** Decodes a message that another member has sent. */
  interface Parser<T> {
    T parse(ByteString body) throws InvalidProtocolBufferException;
  }

  <T> CompletableFuture<T> ask(PeerRequest request, Parser<T> parser) {
    return ask(request)
        .thenApply(
            body -> {
              try {
                return parser.parse(body);
              } catch (InvalidProtocolBufferException e) {
                throw new CompletionException(e);
              }
            });
  }
}
