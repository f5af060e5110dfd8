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

  private final boolean internalError;

  public UnreachableStoreException(String message, String hint, Throwable cause) {
    this(message, hint, cause, false);
  }

  UnreachableStoreException(String message, String hint, Throwable cause, boolean internalError) {
    super(message, hint, cause);
    this.internalError = internalError;
  }

  /** Returns whether the server has answered, with status 500. */
  public boolean isInternalError() {
    return internalError;
  }
}
