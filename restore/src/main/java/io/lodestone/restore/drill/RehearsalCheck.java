package io.lodestone.restore.drill;

import org.jspecify.annotations.NullMarked;

/**
 * The result of one check of a {@link Rehearsal}. Immutable.
 *
 * @param name for example {@code files of cp1}
 */
@NullMarked
public record RehearsalCheck(String name, Result result, String detail) {
  /** A skipped check proves nothing, and does not fail the rehearsal. */
  public enum Result {
    PASSED,
    FAILED,
    SKIPPED
  }

  static RehearsalCheck passed(String name, String detail) {
    return new RehearsalCheck(name, Result.PASSED, detail);
  }

  static RehearsalCheck failed(String name, String detail) {
    return new RehearsalCheck(name, Result.FAILED, detail);
  }

  static RehearsalCheck skipped(String name, String reason) {
    return new RehearsalCheck(name, Result.SKIPPED, reason);
  }
}
