package io.lodestone.kubernetes.resource;

import io.lodestone.api.LodestoneException;

/** Reports that a name is neither a built-in type nor that of a CRD at some point of a backup. */
public final class UnknownTypeException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  UnknownTypeException(String message, String hint) {
    super(message, hint);
  }
}
