package io.lodestone.client;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;

/**
 * Reports that a member could not be reached, or did not answer in time. Another member, or a later
 * attempt, may succeed.
 */
public final class UnavailableException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final boolean neverSent;

  public UnavailableException(String message, String hint, boolean neverSent, Throwable cause) {
    super(message, hint, cause);
    this.neverSent = neverSent;
  }

  /**
   * True if the request certainly did not reach the member. Otherwise it may have been executed.
   */
  public boolean neverSent() {
    return neverSent;
  }

  /**
   * Whether {@code failure} only says that a member, or its cluster, is unreachable or overloaded
   * for now; the request may have been executed.
   */
  public static boolean isAbsence(LodestoneException failure) {
    return failure instanceof UnavailableException
        || (failure instanceof StoreException refused && refused.code().isTransient());
  }
}
