package io.lodestone.ctl.exit;

/**
 * Ends a command with one of etcdctl's exit codes. The message follows {@code Error: } on standard
 * error; an empty one is not printed.
 */
public class CtlFailure extends RuntimeException {
  public static final int FAILED = 1;
  public static final int NO_CONNECTION = 2;
  public static final int BAD_INPUT = 3;
  public static final int UNSUPPORTED = 4;
  public static final int INTERRUPTED = 5;
  public static final int BAD_ARGUMENTS = 128;

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CtlFailure(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  public CtlFailure(int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public static CtlFailure failed(String message) {
    return new CtlFailure(FAILED, message);
  }

  public static CtlFailure badArguments(String message) {
    return new CtlFailure(BAD_ARGUMENTS, message);
  }

  /** A failure that the command has reported itself. */
  public static CtlFailure reported() {
    return new CtlFailure(FAILED, "");
  }

  public int exitCode() {
    return exitCode;
  }
}
