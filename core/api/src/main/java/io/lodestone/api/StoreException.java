package io.lodestone.api;

/**
 * Reports that a store refused a request, with the {@link ErrorCode} that etcd returns for the same
 * reason.
 */
public final class StoreException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  /** The message is only the text of {@code code}, as a server sends it. */
  public StoreException(ErrorCode code) {
    this(code, code.text(), "");
  }

  public StoreException(ErrorCode code, String message, String hint) {
    super(message, hint);
    this.code = code;
  }

  public StoreException(ErrorCode code, String message, String hint, Throwable cause) {
    super(message, hint, cause);
    this.code = code;
  }

  public ErrorCode code() {
    return code;
  }
}
