package io.lodestone.api;

/**
 * Reports that data which this program reads, for example from a file or an object store, is
 * damaged. It contradicts its own format: it has a bad checksum, an impossible length, or
 * references that form a loop.
 */
public final class CorruptDataException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public CorruptDataException(String message, String hint) {
    super(message, hint);
  }

  public CorruptDataException(String message, String hint, Throwable cause) {
    super(message, hint, cause);
  }
}
