package io.lodestone.client;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;

/** Turns the status of a failed gRPC call into an exception with a hint for the user. */
public final class CallFailures {
  private static final String PROPOSAL_DROPPED = "raft proposal dropped";
  private static final String RAFT_STOPPED = "raft: stopped";
  private static final String SERVER_GAVE_UP = "context deadline exceeded";
  private static final String SERVER_STOPPED = "context canceled";
  private static final String CERTIFICATE_LOGIN =
      "Without a user and password, the client certificate's common name is the user";
  private static final Set<ErrorCode> LOGIN_ERRORS =
      Set.of(
          ErrorCode.USER_EMPTY,
          ErrorCode.USER_NOT_FOUND,
          ErrorCode.AUTHENTICATION_FAILED,
          ErrorCode.PERMISSION_DENIED);

  private CallFailures() {}

  /**
   * @param what the attempt, for example {@code Range on http://127.0.0.1:2379}
   */
  static LodestoneException of(String what, Status status, Throwable cause) {
    Optional<ErrorCode> code = ErrorCode.of(status);
    if (code.isPresent()) {
      return refused(what, code.get(), cause);
    }
    return switch (kind(status)) {
      case UNAVAILABLE -> unreachable(what, status, cause);
      case DEADLINE_EXCEEDED ->
          new UnavailableException(
              what + " timed out",
              "check the member: it may be overloaded, hung, cut off from its cluster, or"
                  + " serving plain HTTP at an https:// endpoint",
              false,
              cause);
      case INTERNAL, CANCELLED, ABORTED -> brokeOff(what, status, cause);
      case UNIMPLEMENTED ->
          new LodestoneException(
              what + " is not supported: " + status.getDescription(),
              "the server is too old for this, or is not an etcd v3 server",
              cause);
      default ->
          new LodestoneException(
              what + " failed: " + FailureText.reason(status),
              "the server's log may say more",
              cause);
    };
  }

  private static UnavailableException brokeOff(String what, Status status, Throwable cause) {
    return new UnavailableException(
        what + " was interrupted: " + FailureText.reason(status),
        "the member or the network dropped the call: try again, and check that the address is that of an etcd member",
        false,
        cause);
  }

  /**
   * The status's code. If etcd and gRPC give none, finds the one that fits: for a member that dies
   * during a call, and for one without a quorum, which returns an error text of its Go library.
   */
  private static Status.Code kind(Status status) {
    if (status.getCode() != Status.Code.UNKNOWN) {
      return status.getCode();
    }
    String said = described(status);
    if (said.contains(SERVER_GAVE_UP)) {
      return Status.Code.DEADLINE_EXCEEDED;
    }
    boolean brokeOff =
        causeOf(status, IOException.class).isPresent()
            || said.contains(PROPOSAL_DROPPED)
            || said.contains(RAFT_STOPPED)
            || said.contains(SERVER_STOPPED);
    return brokeOff ? Status.Code.INTERNAL : Status.Code.UNKNOWN;
  }

  /** True if the server does not know the method: it is too old for it. */
  public static boolean isUnimplemented(LodestoneException failure) {
    return failure.getCause() instanceof StatusRuntimeException call
        && call.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
  }

  /** True if a {@link PinnedChannel} has held the call back, and will verify the next one. */
  static boolean isReconnect(LodestoneException failure) {
    return Throwables.getRootCause(failure) instanceof PinnedChannel.Reconnected;
  }

  /** True if the response was longer than the caller accepts, and so was not read. */
  public static boolean isTooLong(LodestoneException failure) {
    return failure.getCause() instanceof StatusRuntimeException call
        && call.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
        && described(call.getStatus()).contains("exceeds maximum size");
  }

  /** The failure of a watch that the server ended with {@code reason}. */
  static StoreException refused(String what, ErrorCode code, String reason) {
    return withRemedy(new StoreException(code, what + " was refused: " + reason, hint(code)));
  }

  private static StoreException refused(String what, ErrorCode code, Throwable cause) {
    return withRemedy(
        new StoreException(code, what + " was refused: " + code.text(), hint(code), cause));
  }

  private static StoreException withRemedy(StoreException refusal) {
    if (LOGIN_ERRORS.contains(refusal.code())) {
      refusal.remediedBy(ClientRemedy.LOGIN);
    }
    return refusal;
  }

  private static String hint(ErrorCode code) {
    return switch (code) {
      case AUTHENTICATION_FAILED -> "check the user name and password";
      case USER_EMPTY -> "the cluster has authentication enabled: provide a user and password";
      case PERMISSION_DENIED ->
          "use a user with the root role: snapshots and hashes require it, and watching"
              + " everything requires READ on all keys. "
              + CERTIFICATE_LOGIN;
      case USER_NOT_FOUND -> "name a user that the cluster has. " + CERTIFICATE_LOGIN;
      case INVALID_AUTH_TOKEN, OLD_AUTH_REVISION ->
          "the login expired or users were changed: try again";
      case CORRUPT ->
          "the cluster has a CORRUPT alarm; a migration also raises one to fence its source";
      case NO_SPACE -> "compact and defragment the cluster, then disarm its NOSPACE alarm";
      case COMPACTED -> "ask for a newer revision, or start from a new base";
      case NO_LEADER, LEADER_CHANGED, TIMEOUT, TIMEOUT_LEADER_FAILURE ->
          "the cluster is electing a leader or has lost its quorum: check its members";
      case NOT_SUPPORTED_FOR_LEARNER -> "use a voting member as the endpoint";
      default -> "the server's log may say more";
    };
  }

  private static LodestoneException unreachable(String what, Status status, Throwable cause) {
    Optional<Throwable> tls = causeOf(status, SSLException.class, CertificateException.class);
    if (tls.isPresent()) {
      TlsAdvice advice = tlsAdvice(tls.get());
      return new UnavailableException(
              what + " failed: " + FailureText.reason(status), advice.hint(), true, cause)
          .remediedBy(advice.remedies().toArray(ClientRemedy[]::new));
    }
    boolean neverSent =
        causeOf(
                status,
                ConnectException.class,
                NoRouteToHostException.class,
                UnknownHostException.class)
            .isPresent();
    return new UnavailableException(
        what + " failed, the member is unreachable: " + FailureText.reason(status),
        "check the address, that the member is running, and whether it expects https://"
            + " or http://",
        neverSent,
        cause);
  }

  private record TlsAdvice(String hint, List<ClientRemedy> remedies) {}

  private static TlsAdvice tlsAdvice(Throwable failure) {
    String text = Throwables.getStackTraceAsString(failure);
    if (failure instanceof NotSslRecordException) {
      return new TlsAdvice("use http:// for a member without TLS", List.of());
    }
    if (text.contains("PKIX") || text.contains("unable to find valid certification path")) {
      return new TlsAdvice(
          "check the CA file: it must contain the CA that signed the member's certificate."
              + " A member with auto-tls has no CA, so turn verification off for it",
          List.of(ClientRemedy.NAME_CA, ClientRemedy.SKIP_VERIFICATION));
    }
    if (text.contains("subject alternative") || text.contains("No name matching")) {
      return new TlsAdvice(
          "the certificate is for another name: use that name in the endpoint or as the server name",
          List.of(ClientRemedy.NAME_SERVER));
    }
    return new TlsAdvice(
        "check the CA, and whether the member requires a client certificate",
        List.of(ClientRemedy.NAME_CA, ClientRemedy.CLIENT_CERTIFICATE));
  }

  @SafeVarargs
  private static Optional<Throwable> causeOf(Status status, Class<? extends Throwable>... kinds) {
    if (status.getCause() == null) {
      return Optional.empty();
    }
    for (Throwable link : Throwables.getCausalChain(status.getCause())) {
      for (Class<? extends Throwable> kind : kinds) {
        if (kind.isInstance(link)) {
          return Optional.of(link);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the original texts of the server and of gRPC, to match on. */
  private static String described(Status status) {
    String said = status.getDescription() == null ? "" : status.getDescription();
    return status.getCause() == null
        ? said
        : said + ": " + Throwables.getRootCause(status.getCause()).getMessage();
  }
}
