package io.lodestone.client;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.StatusRequest;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls only over a TCP connection on which the expected member has identified itself.
 *
 * <p>A Kubernetes Service or a load balancer picks a member for each connection, and gRPC
 * reconnects without notice. Checking answers is not enough: errors, snapshots and defragmentations
 * have no header, and the wrong member would have done the work by then. Thread-safe.
 */
@NullMarked
final class PinnedChannel extends Channel {
  /** Finds one of five members behind a random balancer in 999 of 1,000 cases. */
  private static final int MOST_CONNECTIONS = 32;

  private final Endpoint endpoint;
  private final ExpectedMember expected;
  private final ClusterIdentity cluster;
  private final Channel delegate;
  private final Runnable reconnect;
  private final Duration timeout;

  /** The attributes of the verified connection. gRPC has one such object for each connection. */
  private final AtomicReference<@Nullable Attributes> verified = new AtomicReference<>();

  /** The cause of a call that was not sent, because its connection has not been verified yet. */
  static final class Reconnected extends ConnectException {
    private static final long serialVersionUID = 1L;

    Reconnected() {
      super("the connection to the member was lost");
    }
  }

  /**
   * @param reconnect makes {@code delegate} use a new connection
   * @param timeout for finding the member
   */
  PinnedChannel(
      Endpoint endpoint,
      ExpectedMember expected,
      ClusterIdentity cluster,
      Channel delegate,
      Runnable reconnect,
      Duration timeout) {
    this.endpoint = endpoint;
    this.expected = expected;
    this.cluster = cluster;
    this.delegate = delegate;
    this.reconnect = reconnect;
    this.timeout = timeout;
  }

  ExpectedMember expected() {
    return expected;
  }

  /** Catches proxies that pick a member for each request, on the same connection. */
  void check(ResponseHeader header) {
    if (!expected.accepts(header)) {
      verified.set(null);
      throw expected.mismatch(endpoint, header, /* neverSent= */ false);
    }
  }

  /**
   * Blocks while the member is identified, and throws a {@code LodestoneException} if it is not.
   */
  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    Attributes known = verified.get();
    // EtcdConnection repeats a unary call after a reconnect, but cannot repeat a stream.
    Attributes connection =
        known != null && method.getType() == MethodDescriptor.MethodType.UNARY
            ? known
            : findMember();
    return delegate.newCall(
        method, options.withCallCredentials(new ConnectionFilter(used -> admit(used, connection))));
  }

  @SuppressWarnings("ReferenceEquality") // Two connections may have equal attributes.
  private boolean admit(Attributes used, Attributes wanted) {
    if (used != wanted) {
      verified.compareAndSet(wanted, null);
    }
    return used == wanted;
  }

  private synchronized Attributes findMember() {
    long deadline = System.nanoTime() + timeout.toNanos();
    AtomicReference<@Nullable Attributes> used = new AtomicReference<>();
    CallOptions recording =
        CallOptions.DEFAULT.withCallCredentials(
            new ConnectionFilter(
                connection -> {
                  used.set(connection);
                  return true;
                }));
    for (int attempt = 1; ; attempt++) {
      ResponseHeader header =
          identify(recording.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
      cluster.check(header, endpoint);
      if (expected.accepts(header)) {
        verified.set(used.get());
        return Objects.requireNonNull(used.get());
      }
      if (attempt == MOST_CONNECTIONS || System.nanoTime() - deadline >= 0) {
        throw expected.mismatch(endpoint, header, /* neverSent= */ true);
      }
      reconnect.run();
    }
  }

  /** A learner does not list the members, and some releases tell their status only to root. */
  private ResponseHeader identify(CallOptions options) {
    try {
      return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), options)
          .getHeader();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return call(
              ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), options)
          .getHeader();
    }
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, CallOptions options) {
    try {
      return ClientCalls.blockingUnaryCall(delegate, method, options, request);
    } catch (StatusRuntimeException e) {
      throw CallFailures.of(method.getBareMethodName() + " on " + endpoint, e.getStatus(), e);
    }
  }

  @Override
  public String authority() {
    return delegate.authority();
  }

  /** Credentials are gRPC's hook that sees a call's connection, and can still stop the call. */
  private static final class ConnectionFilter extends CallCredentials {
    private final Predicate<Attributes> admits;

    ConnectionFilter(Predicate<Attributes> admits) {
      this.admits = admits;
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
      if (admits.test(call.getTransportAttrs())) {
        applier.apply(new Metadata());
      } else {
        applier.fail(Status.UNAVAILABLE.withCause(new Reconnected()));
      }
    }
  }
}
