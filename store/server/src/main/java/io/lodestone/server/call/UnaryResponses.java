package io.lodestone.server.call;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.stub.StreamObserver;
import io.lodestone.ports.call.CallStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Completes unary calls, with a response or an error status. Thread-safe. */
public final class UnaryResponses {
  private UnaryResponses() {}

  private static <T> void send(
      StreamObserver<T> out, CompletableFuture<T> future, Executor sender) {
    var unused =
        future.whenCompleteAsync(
            (response, failure) -> {
              if (failure == null) {
                succeed(out, response);
              } else {
                fail(out, failure);
              }
            },
            sender);
  }

  /** Runs {@code handler}, which must not block, and responds with its result. */
  public static <T> void sendFrom(
      StreamObserver<T> out, Supplier<? extends CompletableFuture<T>> handler) {
    sendFrom(out, handler, MoreExecutors.directExecutor());
  }

  /** The same, with {@code sender} to send the result. */
  public static <T> void sendFrom(
      StreamObserver<T> out, Supplier<? extends CompletableFuture<T>> handler, Executor sender) {
    CompletableFuture<T> future;
    try {
      future = handler.get();
    } catch (RuntimeException e) {
      fail(out, e);
      return;
    }
    send(out, future, sender);
  }

  /** Responds with the value of {@code handler}, which must not block. */
  public static <T> void sendNow(StreamObserver<T> out, Supplier<T> handler) {
    T response;
    try {
      response = handler.get();
    } catch (RuntimeException e) {
      fail(out, e);
      return;
    }
    succeed(out, response);
  }

  private static <T> void succeed(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  public static void fail(StreamObserver<?> out, Throwable failure) {
    out.onError(CallStatus.of(failure).asRuntimeException());
  }
}
