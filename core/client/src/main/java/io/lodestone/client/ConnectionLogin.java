package io.lodestone.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Logs in, and adds the token to every call. If a server rejects the token, the next call logs in
 * again. Simple tokens expire after minutes without use, end with the member that issued them, and
 * become invalid with every change of users or roles. Thread-safe.
 */
final class ConnectionLogin implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Supplier<String> login;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private Optional<String> current = Optional.empty();

  /**
   * @param login logs in and returns a token; the empty string if the cluster has authentication
   *     off
   */
  ConnectionLogin(Supplier<String> login) {
    this.login = login;
  }

  /** Logs in now, whether or not there is a token. */
  void renew() {
    forget();
    String unused = current();
  }

  /** Whether the last token has the three parts of a JWT. A simple token has two. */
  boolean hasJwt() {
    synchronized (lock) {
      return current.filter(token -> token.indexOf('.') != token.lastIndexOf('.')).isPresent();
    }
  }

  private String current() {
    synchronized (lock) {
      if (current.isPresent()) {
        return current.get();
      }
    }
    String fresh = login.get();
    synchronized (lock) {
      current = Optional.of(fresh);
    }
    return fresh;
  }

  /** Drops the current token whatever it is. */
  void forget() {
    synchronized (lock) {
      current = Optional.empty();
    }
  }

  private void forget(String rejected) {
    synchronized (lock) {
      current = current.filter(token -> !token.equals(rejected));
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    String token = current();
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        if (!token.isEmpty()) {
          headers.put(TOKEN, token);
        }
        super.start(watchfulFor(token, listener), headers);
      }
    };
  }

  private <A> ClientCall.Listener<A> watchfulFor(String token, ClientCall.Listener<A> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        if (ErrorCode.of(status).filter(AuthRetries::needsNewToken).isPresent()) {
          forget(token);
        }
        super.onClose(status, trailers);
      }
    };
  }
}
