package io.lodestone.server.forward;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.auth.Authenticator;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.call.UnaryResponses;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Logs clients in at a replica. The source checks the password while it can be asked. Otherwise the
 * replica checks it against its copy of the users, so that a replica whose source is lost can still
 * be read and promoted. Thread-safe; never blocks.
 */
@NullMarked
public final class ReplicaLogins {
  private final Authenticator authenticator;
  private final SourceTokens tokens;
  private final ResponseHeaders headers;

  public ReplicaLogins(Authenticator authenticator, SourceTokens tokens, ResponseHeaders headers) {
    this.authenticator = authenticator;
    this.tokens = tokens;
    this.headers = headers;
  }

  /** Checks the password against the copy. */
  void logInHere(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
    UnaryResponses.sendFrom(
        out,
        () ->
            authenticator
                .login(
                    request.getName(),
                    request.getPassword(),
                    entry ->
                        CompletableFuture.completedFuture(tokens.issue(entry.getAuthenticate())))
                .thenApply(response -> response.toBuilder().setHeader(headers.now()).build()));
  }

  /** Returns an observer for the source's response, which remembers whose token that is. */
  StreamObserver<AuthenticateResponse> forwarded(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
    return new StreamObserver<>() {
      @Override
      public void onNext(AuthenticateResponse response) {
        tokens.remember(response.getToken(), request.getName());
        out.onNext(response);
      }

      @Override
      public void onError(Throwable failure) {
        if (Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE) {
          logInHere(request, out);
        } else {
          out.onError(failure);
        }
      }

      @Override
      public void onCompleted() {
        out.onCompleted();
      }
    };
  }
}
