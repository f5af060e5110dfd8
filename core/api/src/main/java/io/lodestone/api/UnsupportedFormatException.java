package io.lodestone.api;

/**
 * Reports that data from outside has a format, or a version of one, that this build does not know.
 * Usually the data is newer than the build.
 */
public final class UnsupportedFormatException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public UnsupportedFormatException(String message, String hint) {
    super(message, hint);
  }

  public UnsupportedFormatException(String message, String hint, Throwable cause) {
    super(message, hint, cause);
  }
}
