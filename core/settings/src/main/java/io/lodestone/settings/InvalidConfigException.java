package io.lodestone.settings;

import io.lodestone.api.LodestoneException;

/** Thrown if a program's configuration is invalid. Nothing was started. */
public final class InvalidConfigException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public InvalidConfigException(String message, String hint) {
    super(message, hint);
  }

  public InvalidConfigException(String message, String hint, Throwable cause) {
    super(message, hint, cause);
  }
}
