package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import java.util.List;

/**
 * The result of one check before a migration. Immutable.
 *
 * @param hint what to do about it; empty if there is no advice
 * @param remedies what the hint advises
 */
public record PreflightCheck(
    String name, Verdict verdict, String detail, String hint, List<Remedy> remedies) {
  public PreflightCheck {
    remedies = List.copyOf(remedies);
  }

  /** A result whose hint names no remedy. */
  public PreflightCheck(String name, Verdict verdict, String detail, String hint) {
    this(name, verdict, detail, hint, List.of());
  }

  /** The result's severity. */
  public enum Verdict {
    FINE,
    /** Works, but the user should know. */
    WARNING,
    /** The migration cannot succeed. */
    PROBLEM
  }

  public static PreflightCheck fine(String name, String detail) {
    return new PreflightCheck(name, Verdict.FINE, detail, "");
  }

  public static PreflightCheck warning(String name, String detail, String hint) {
    return new PreflightCheck(name, Verdict.WARNING, detail, hint);
  }

  public static PreflightCheck problem(String name, String detail, String hint) {
    return new PreflightCheck(name, Verdict.PROBLEM, detail, hint);
  }

  public static PreflightCheck problem(String name, LodestoneException failure) {
    return new PreflightCheck(
        name, Verdict.PROBLEM, failure.getMessage(), failure.hint(), failure.remedies());
  }

  public PreflightCheck remediedBy(Remedy... advised) {
    return new PreflightCheck(name, verdict, detail, hint, List.of(advised));
  }

  /** Fails with the first problem of {@code checks}. */
  public static void requireNoProblem(List<PreflightCheck> checks) {
    for (PreflightCheck check : checks) {
      if (check.verdict() == Verdict.PROBLEM) {
        throw new PreflightException(check);
      }
    }
  }
}
