package io.lodestone.ctl.connection;

import com.google.common.base.CaseFormat;
import com.google.common.base.Throwables;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.AuthRetries;
import io.lodestone.ctl.exit.CtlFailure;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A call that failed. The message is the one that etcd's Go client has for it, since scripts look
 * for these.
 */
public final class RpcFailure extends CtlFailure {
  private static final long serialVersionUID = 1L;
  private static final String TIMED_OUT = "context deadline exceeded";

  /** The errors that the Go client does not know, and so prints with their status. */
  private static final Set<ErrorCode> WITH_STATUS =
      EnumSet.of(
          ErrorCode.TTL_ZERO,
          ErrorCode.INVALID_CLIENT_API_VERSION,
          ErrorCode.INVALID_SORT_OPTION,
          ErrorCode.WATCH_CANCELED,
          ErrorCode.RESPONSE_TOO_LARGE,
          ErrorCode.PERMISSION_NOT_GIVEN,
          ErrorCode.NO_PASSWORD_USER,
          ErrorCode.TOKEN_VERIFY_ONLY,
          ErrorCode.PASSWORD_TOO_LONG,
          ErrorCode.DISK_FULL,
          ErrorCode.TIMEOUT_APPLIED_INDEX,
          ErrorCode.CANCELED);

  private final transient Status status;

  private RpcFailure(String message, Status status, Throwable cause) {
    super(FAILED, message, cause);
    this.status = status;
  }

  /**
   * The failure of a call, whether gRPC has thrown it or a class of {@code io.lodestone.client}.
   */
  public static RpcFailure of(Throwable failure) {
    if (failure instanceof RpcFailure known) {
      return known;
    }
    Optional<Status> status =
        Throwables.getCausalChain(failure).stream()
            .filter(StatusRuntimeException.class::isInstance)
            .map(Status::fromThrowable)
            .findFirst();
    return new RpcFailure(
        status.map(RpcFailure::text).orElse(failure.getMessage()),
        status.orElse(Status.UNKNOWN),
        failure);
  }

  /** No member was connected in time; {@code cause} says why. */
  static RpcFailure notConnected(LodestoneException cause) {
    return new RpcFailure(TIMED_OUT, Status.DEADLINE_EXCEEDED, cause);
  }

  public static RpcFailure timedOut() {
    return of(Status.DEADLINE_EXCEEDED.asRuntimeException());
  }

  private static String text(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return TIMED_OUT;
    }
    String code =
        status.getCode() == Status.Code.CANCELLED
            ? "Canceled"
            : CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, status.getCode().name());
    return ErrorCode.of(status)
        .filter(
            known -> known.text().equals(status.getDescription()) && !WITH_STATUS.contains(known))
        .map(ErrorCode::text)
        .orElse(
            "rpc error: code = "
                + code
                + " desc = "
                + Objects.toString(status.getDescription(), ""));
  }

  public boolean is(ErrorCode code) {
    return ErrorCode.of(status).equals(Optional.of(code));
  }

  /** Whether the member or the connection to it has failed, so that another member may do. */
  boolean isUnavailable() {
    return status.getCode() == Status.Code.UNAVAILABLE
        || status.getCode() == Status.Code.INTERNAL
        || status.getCause() instanceof IOException;
  }

  /** Whether a user or a role changed while the request was on its way. */
  public boolean isAuthRace() {
    return ErrorCode.of(status).filter(AuthRetries::isRace).isPresent();
  }

  boolean isStaleToken() {
    return ErrorCode.of(status).filter(AuthRetries::needsNewToken).isPresent();
  }

  /** The same failure with another exit code. */
  public CtlFailure endingWith(int exitCode) {
    return new CtlFailure(exitCode, getMessage(), this);
  }
}
