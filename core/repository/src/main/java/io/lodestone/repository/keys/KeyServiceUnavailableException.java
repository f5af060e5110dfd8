package io.lodestone.repository.keys;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** Reports that a key service does not answer, or is sealed. The same request may succeed later. */
@NullMarked
public final class KeyServiceUnavailableException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  KeyServiceUnavailableException(String message, String hint) {
    super(message, hint);
  }

  KeyServiceUnavailableException(String message, String hint, Throwable cause) {
    super(message, hint, cause);
  }
}
