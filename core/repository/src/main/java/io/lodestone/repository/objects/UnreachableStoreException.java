package io.lodestone.repository.objects;

import com.google.common.base.Throwables;
import io.lodestone.api.LodestoneException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;

/**
 * Reports that the object store did not answer, or could not serve the request at the moment, even
 * after retries. Nobody knows whether the request was applied. It may be repeated later.
 */
public final class UnreachableStoreException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  /** The HTTP status of the answer; 0 if there was none. */
  private final int status;

  public UnreachableStoreException(String message, String hint, Throwable cause) {
    this(message, hint, cause, 0);
  }

  UnreachableStoreException(String message, String hint, Throwable cause, int status) {
    super(message, hint, cause);
    this.status = status;
  }

  /**
   * Returns whether a connection was made and ended without the server's answer. A gateway reports
   * that with status 502.
   */
  boolean isLostAnswer() {
    return status == 502
        || (status == 0
            && Throwables.getCausalChain(this).stream()
                .noneMatch(UnreachableStoreException::isTimeoutOrFailedConnect));
  }

  private static boolean isTimeoutOrFailedConnect(Throwable cause) {
    return cause instanceof InterruptedIOException
        || cause instanceof HttpTimeoutException
        || cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException;
  }

  /** Returns whether the server has answered, with status 500. */
  public boolean isInternalError() {
    return status == 500;
  }

  /** Returns whether the server has answered, with status 503 or 429. */
  public boolean isOverload() {
    return ServerFailures.isOverload(status);
  }
}
