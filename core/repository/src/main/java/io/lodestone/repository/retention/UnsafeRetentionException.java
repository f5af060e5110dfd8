package io.lodestone.repository.retention;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** A retention rule is well formed, but is likely to keep much less than its author means. */
@NullMarked
public final class UnsafeRetentionException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  UnsafeRetentionException(String message, String hint) {
    super(message, hint);
  }
}
