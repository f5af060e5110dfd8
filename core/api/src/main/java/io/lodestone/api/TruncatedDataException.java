package io.lodestone.api;

/** Reports that data from outside ends too early for its format. */
public final class TruncatedDataException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public TruncatedDataException(String message, String hint) {
    super(message, hint);
  }

  public TruncatedDataException(String message, String hint, Throwable cause) {
    super(message, hint, cause);
  }
}
