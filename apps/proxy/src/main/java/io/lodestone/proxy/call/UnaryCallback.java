package io.lodestone.proxy.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Receives the result of a {@link UnaryRequest}, on the proxy thread. */
public interface UnaryCallback {
  void onResponse(RawMessage response);

  void onFailure(Status status);

  static UnaryCallback of(Consumer<RawMessage> responses, Consumer<Status> failures) {
    return new UnaryCallback() {
      @Override
      public void onResponse(RawMessage response) {
        responses.accept(response);
      }

      @Override
      public void onFailure(Status status) {
        failures.accept(status);
      }
    };
  }

  /**
   * A callback that rewrites the response for this one. A status that {@code rewrite} throws fails
   * the call.
   */
  default UnaryCallback rewriting(UnaryOperator<RawMessage> rewrite) {
    return of(
        response -> {
          RawMessage rewritten;
          try {
            rewritten = rewrite.apply(response);
          } catch (StatusRuntimeException e) {
            onFailure(e.getStatus());
            return;
          }
          onResponse(rewritten);
        },
        this::onFailure);
  }

  /** A callback that runs {@code action} before this one, whatever the result. */
  default UnaryCallback after(Runnable action) {
    return of(
        response -> {
          action.run();
          onResponse(response);
        },
        status -> {
          action.run();
          onFailure(status);
        });
  }
}
