package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/**
 * Thrown if a replica's copy is not of its source: the source is another cluster, or was restored
 * or rebuilt since.
 */
@NullMarked
public final class SourceMismatchException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  SourceMismatchException(String message, String hint) {
    super(message, hint);
  }
}
