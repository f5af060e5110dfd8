package io.lodestone.proxy.members;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.client.AuthRetries;
import io.lodestone.client.Credentials;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The proxy's own calls of the cluster, as the user of its command line, if it has one. */
public final class OwnCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final UnaryHandler cluster;
  private final Optional<Credentials> credentials;
  private final ProxyThread thread;
  private Optional<CompletableFuture<CallMetadata>> login = Optional.empty();

  public OwnCalls(UnaryHandler cluster, Optional<Credentials> credentials, ProxyThread thread) {
    this.cluster = cluster;
    this.credentials = credentials;
    this.thread = thread;
  }

  /** Sends a request, and repeats it as {@link AuthRetries} says. */
  <Q extends Message, A> CompletableFuture<A> call(
      MethodDescriptor<Q, A> method, Q request, Parser<A> parser) {
    return withLogin(metadata -> send(method, request, metadata))
        .thenApply(response -> response.parse(parser));
  }

  <A> CompletableFuture<A> withLogin(Function<CallMetadata, CompletableFuture<A>> action) {
    return withLogin(action, 1);
  }

  private <A> CompletableFuture<A> withLogin(
      Function<CallMetadata, CompletableFuture<A>> action, int attempt) {
    return login()
        .thenCompose(action)
        .exceptionallyCompose(
            failure -> {
              login = Optional.empty();
              return mayRepeat(failure, attempt)
                  ? pause().thenCompose(paused -> withLogin(action, attempt + 1))
                  : CompletableFuture.failedFuture(failure);
            });
  }

  private boolean mayRepeat(Throwable failure, int attempt) {
    Optional<ErrorCode> refusal = ErrorCode.of(Status.fromThrowable(failure));
    return (attempt == 1 && credentials.isPresent())
        ? refusal.filter(AuthRetries::needsNewToken).isPresent()
        : attempt < AuthRetries.MOST_ATTEMPTS && refusal.filter(AuthRetries::isRace).isPresent();
  }

  private CompletableFuture<Duration> pause() {
    CompletableFuture<Duration> over = new CompletableFuture<>();
    Cancellable unused = thread.schedule(AuthRetries.PAUSE, () -> over.complete(AuthRetries.PAUSE));
    return over;
  }

  private CompletableFuture<CallMetadata> login() {
    if (login.isEmpty()) {
      login =
          Optional.of(
              credentials
                  .map(this::authenticate)
                  .orElse(CompletableFuture.completedFuture(CallMetadata.ANONYMOUS)));
    }
    return login.get();
  }

  private CompletableFuture<CallMetadata> authenticate(Credentials user) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user.user()).setPassword(user.password()).build();
    return send(AuthGrpc.getAuthenticateMethod(), request, CallMetadata.ANONYMOUS)
        .thenApply(
            response ->
                CallMetadata.ANONYMOUS.withToken(
                    response.parse(AuthenticateResponse.parser()).getToken()))
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(Status.fromThrowable(failure))
                        .equals(Optional.of(ErrorCode.AUTH_NOT_ENABLED))
                    ? CompletableFuture.completedFuture(CallMetadata.ANONYMOUS)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<RawMessage> send(
      MethodDescriptor<?, ?> method, Message request, CallMetadata metadata) {
    CompletableFuture<RawMessage> result = new CompletableFuture<>();
    Consumer<Status> fail = status -> result.completeExceptionally(status.asRuntimeException());
    Cancellable call =
        cluster.call(
            UnaryRequest.of(RawMessage.method(method), request, metadata),
            UnaryCallback.of(result::complete, fail));
    Cancellable timeout =
        thread.schedule(
            TIMEOUT,
            () -> {
              call.cancel();
              fail.accept(ErrorCode.DEADLINE_EXCEEDED.toStatus());
            });
    return result.whenComplete((response, failure) -> timeout.cancel());
  }
}
