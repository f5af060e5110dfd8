package io.lodestone.ctl.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.StreamingResponses;
import io.lodestone.ctl.exit.CtlFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends calls to whichever of a cluster's members is connected first. A call waits for a connection
 * as long as its timeout, and then as long again for the response. It fails with an {@link
 * RpcFailure}. Thread-safe.
 */
public final class CtlCluster implements AutoCloseable {
  /** The timeout of calls that have none in etcdctl. */
  public static final Duration FOREVER = Duration.ofDays(10_000);

  /** The least time for a first call, during which the JVM loads the classes of gRPC and TLS. */
  private static final Duration WARM_UP = Duration.ofSeconds(2);

  /**
   * A stream cannot be repeated with a new token, so it begins with one that is at most this old.
   */
  private static final Duration FRESH_TOKEN = Duration.ofSeconds(10);

  private static final int MOST_ATTEMPTS = 100;
  private static final long RETRY_PAUSE_MILLIS = 25;
  private static final int PREFETCH = 4;
  private static final CallOptions ANY_SIZE =
      CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE);

  private final ConnectionSettings settings;
  private final EtcdConnection connection;
  private final AtomicInteger streams = new AtomicInteger();
  private volatile boolean warm;
  private volatile Optional<Deadline> tokenFreshUntil = Optional.empty();

  private interface Attempt<A> {
    A on(Endpoint member, Deadline deadline);
  }

  private enum Repetition {
    ALLOWED,
    ONLY_IF_REFUSED
  }

  /** Reads the TLS files. Does not connect yet. */
  CtlCluster(ConnectionSettings settings) {
    this.settings = settings;
    ClientOptions options = settings.toClientOptions();
    try {
      this.connection = EtcdConnection.open(options);
    } catch (LodestoneException e) {
      throw new CtlFailure(CtlFailure.BAD_ARGUMENTS, e.getMessage(), e);
    }
  }

  /** The timeout for a first call. */
  public static Duration atLeastWarmUp(Duration timeout) {
    return Collections.max(List.of(timeout, WARM_UP));
  }

  public ConnectionSettings settings() {
    return settings;
  }

  /**
   * Logs in if there is a user and that was not done before. Fails with etcdctl's exit code for a
   * failed connection.
   */
  void requireLogin() throws InterruptedException {
    try {
      if (tokenFreshUntil.isEmpty()) {
        logIn();
      }
    } catch (RpcFailure e) {
      throw e.endingWith(CtlFailure.NO_CONNECTION);
    }
  }

  private void logIn() throws InterruptedException {
    if (settings.credentials().isPresent()) {
      tokenFreshUntil =
          Optional.of(
              call(
                  connection.endpoints(),
                  Repetition.ONLY_IF_REFUSED,
                  settings.toClientOptions().callTimeout(),
                  (member, deadline) -> {
                    connection.logIn();
                    return after(FRESH_TOKEN);
                  }));
    }
  }

  private void freshenToken() throws InterruptedException {
    if (tokenFreshUntil.map(Deadline::isExpired).orElse(true)) {
      logIn();
    }
  }

  /** Makes the next stream begin with a new login. */
  void dropToken() {
    tokenFreshUntil = Optional.empty();
  }

  /** Sends a request that may be repeated. */
  public <Q, A> A read(MethodDescriptor<Q, A> method, Q request, Duration timeout)
      throws InterruptedException {
    return call(connection.endpoints(), Repetition.ALLOWED, timeout, unary(method, request));
  }

  /** Sends a request that is executed at most once. */
  public <Q, A> A write(MethodDescriptor<Q, A> method, Q request, Duration timeout)
      throws InterruptedException {
    return call(
        connection.endpoints(), Repetition.ONLY_IF_REFUSED, timeout, unary(method, request));
  }

  /** Sends a request that may be repeated to one of the endpoints of the settings. */
  public <Q, A> A ask(String endpoint, MethodDescriptor<Q, A> method, Q request, Duration timeout)
      throws InterruptedException {
    return call(
        List.of(settings.address(endpoint)), Repetition.ALLOWED, timeout, unary(method, request));
  }

  /**
   * Waits until a member is connected, and returns the connection for classes that make calls of
   * their own.
   */
  public EtcdConnection connected(Duration timeout) throws InterruptedException {
    Endpoint unused = awaitConnected(connection.endpoints(), timeout);
    return connection;
  }

  /** Like {@link #connected}, with a token that is fresh enough to open a stream. */
  public EtcdConnection connectedForStream(Duration timeout) throws InterruptedException {
    EtcdConnection connected = connected(timeout);
    freshenToken();
    return connected;
  }

  /** A channel to a member that is connected. Successive calls return the members in turn. */
  public Channel nextChannel(Duration timeout) throws InterruptedException {
    List<Endpoint> members = new ArrayList<>(connection.endpoints());
    Collections.rotate(members, -streams.getAndIncrement());
    return connection.channel(awaitConnected(members, timeout));
  }

  /** Opens a stream in both directions, at the next member in turn. */
  <Q, A> StreamingResponses<Q, A> stream(
      MethodDescriptor<Q, A> method, Metadata headers, Duration timeout)
      throws InterruptedException {
    Channel channel =
        ClientInterceptors.intercept(
            nextChannel(timeout), MetadataUtils.newAttachHeadersInterceptor(headers));
    freshenToken();
    return StreamingResponses.start(
        method.getBareMethodName(), channel.newCall(method, ANY_SIZE), PREFETCH);
  }

  private <Q, A> Attempt<A> unary(MethodDescriptor<Q, A> method, Q request) {
    return (member, deadline) ->
        ClientCalls.blockingUnaryCall(
            connection.channel(member), method, ANY_SIZE.withDeadline(deadline), request);
  }

  private <A> A call(
      List<Endpoint> members, Repetition repetition, Duration timeout, Attempt<A> attempt)
      throws InterruptedException {
    if (timeout.isZero() || timeout.isNegative()) {
      throw RpcFailure.timedOut();
    }
    List<Endpoint> candidates = new ArrayList<>(members);
    Endpoint member = awaitConnected(candidates, timeout);
    Deadline deadline = after(warm ? timeout : atLeastWarmUp(timeout));
    for (int attempts = 1; ; attempts++) {
      try {
        A response = attempt.on(member, deadline);
        warm = true;
        return response;
      } catch (StatusRuntimeException | LodestoneException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        RpcFailure failure = RpcFailure.of(e);
        boolean newToken = failure.isStaleToken() && settings.credentials().isPresent();
        boolean repeatable = repetition == Repetition.ALLOWED && failure.isUnavailable();
        if (failure.is(ErrorCode.NOT_SUPPORTED_FOR_LEARNER) && candidates.size() > 1) {
          candidates.remove(member);
        } else if (attempts == MOST_ATTEMPTS || !(newToken || repeatable || failure.isAuthRace())) {
          throw failure;
        }
      }
      TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
      Collections.rotate(candidates, -1);
      member = awaitConnected(candidates, remaining(deadline));
    }
  }

  private Endpoint awaitConnected(List<Endpoint> members, Duration timeout)
      throws InterruptedException {
    try {
      return connection.awaitConnected(members, warm ? timeout : atLeastWarmUp(timeout));
    } catch (LodestoneException e) {
      throw RpcFailure.notConnected(e);
    }
  }

  static Deadline after(Duration timeout) {
    return Deadline.after(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  static Duration remaining(Deadline deadline) {
    return Duration.ofNanos(Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
  }

  @Override
  public void close() {
    connection.close();
  }
}
