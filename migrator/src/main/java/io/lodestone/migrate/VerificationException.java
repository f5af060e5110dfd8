package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/**
 * Thrown if source and destination cannot be proved equal before the cutover. No client has moved,
 * and the source takes writes.
 */
@NullMarked
public final class VerificationException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public VerificationException(String message, String hint) {
    super(message, hint);
  }
}
