package io.lodestone.restore.keys;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** Reports that a selected key, prefix or renaming matches no key of the source. */
@NullMarked
public final class KeyNotFoundException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  KeyNotFoundException(String message, String hint) {
    super(message, hint);
  }
}
