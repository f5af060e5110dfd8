package io.lodestone.api;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;

/**
 * A failure that a person has to deal with. The message says what failed, on what; the hint says
 * what to do next. Programs print both and exit with a non-zero code.
 *
 * <p>The hint of a library names no flag and no command, since its reader may have neither. The
 * front end adds them for the {@link #remedies}.
 */
public class LodestoneException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String hint;
  private List<Remedy> remedies = List.of();

  public LodestoneException(String message, String hint) {
    super(message);
    this.hint = hint;
  }

  /** A message may end with that of its cause, which {@link FailureText} puts in plain words. */
  public LodestoneException(String message, String hint, Throwable cause) {
    super(message == null || cause == null ? message : FailureText.reworded(message, cause), cause);
    this.hint = hint;
  }

  public String hint() {
    return hint;
  }

  /** Records what the hint advises, and returns this failure. Call it before throwing. */
  @CanIgnoreReturnValue
  public LodestoneException remediedBy(Remedy... advised) {
    remedies = List.of(advised);
    return this;
  }

  /**
   * Returns what the hint advises, in its order. A failure that repeats the hint of its cause has
   * that cause's remedies.
   */
  public List<Remedy> remedies() {
    if (remedies.isEmpty()
        && getCause() instanceof LodestoneException cause
        && hint.contains(cause.hint)) {
      return cause.remedies();
    }
    return remedies;
  }
}
