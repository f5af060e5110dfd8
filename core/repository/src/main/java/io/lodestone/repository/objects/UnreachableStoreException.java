package io.lodestone.repository.objects;

import io.lodestone.api.LodestoneException;

/**
 * Reports that the object store did not answer, or could not serve the request at the moment, even
 * after retries. Nobody knows whether the request was applied. It may be repeated later.
 *
 * <p><b>Supported API.</b>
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

  /** Returns whether the server has answered, with status 500. */
  public boolean isInternalError() {
    return status == 500;
  }

  /** Returns whether the server has answered, with status 503 or 429. */
  public boolean isOverload() {
    return S3Failures.isOverload(status);
  }
}
