package io.lodestone.inspect;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.api.StoreException;
import io.lodestone.client.UnavailableException;
import java.util.List;
import java.util.Locale;

/**
 * One finding of an {@link Inspection}. Immutable.
 *
 * @param subject what the finding is about: for example a member, a backup, or the whole cluster
 * @param seen what was found, in words
 * @param hint what to do; empty if there is nothing to do
 * @param kind what was found, for metrics and alerts
 * @param remedies what the hint advises; a finding that was stored has none
 */
public record InspectionFinding(
    Verdict verdict, String subject, String seen, String hint, Kind kind, List<Remedy> remedies) {
  public InspectionFinding {
    remedies = List.copyOf(remedies);
  }

  /** How bad it is. */
  public enum Verdict {
    FINE,
    /** Works now, but will not work for ever. */
    WARNING,
    /** Does not work, or data is at risk. */
    PROBLEM
  }

  /** What was found. Metrics and stored findings have these names, so they must not change. */
  public enum Kind {
    /** A member does not answer. */
    UNREACHABLE,
    /** The cluster answers no linearizable read. */
    NO_QUORUM,
    /** A member has no leader, or the members disagree on it. */
    NO_LEADER,
    MEMBER_ERRORS,
    MEMBER_BEHIND,
    MEMBER_SLOW,
    /** Members never started or were not named, or their number is even. */
    MEMBERSHIP,
    NOSPACE,
    CORRUPT,
    NEAR_QUOTA,
    MEMBERS_EQUAL,
    MEMBERS_DIFFER,
    PERMISSION_DENIED,
    /** The inspection failed for another reason. */
    FAILED,
    OTHER;

    /** The name in metrics and stored findings, for example {@code no_quorum}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    static Kind of(Exception failure) {
      if (failure instanceof StoreException refused
          && refused.code() == ErrorCode.PERMISSION_DENIED) {
        return PERMISSION_DENIED;
      }
      return failure instanceof LodestoneException known && UnavailableException.isAbsence(known)
          ? UNREACHABLE
          : FAILED;
    }
  }

  /** A finding without remedies. */
  public InspectionFinding(Verdict verdict, String subject, String seen, String hint, Kind kind) {
    this(verdict, subject, seen, hint, kind, List.of());
  }

  /** A finding of no particular kind. */
  public InspectionFinding(Verdict verdict, String subject, String seen, String hint) {
    this(verdict, subject, seen, hint, Kind.OTHER);
  }

  /** The reason why {@code subject} could not be checked, which is a problem by itself. */
  public static InspectionFinding unseen(String subject, Exception failure) {
    String hint =
        failure instanceof LodestoneException told
            ? told.hint()
            : "fix the cause, and inspect again";
    return problem(subject, "could not be inspected: " + failure.getMessage(), hint)
        .as(Kind.of(failure))
        .remediedBy(failure instanceof LodestoneException told ? told.remedies() : List.of());
  }

  /** A problem with the message and the hint of a failed request. */
  static InspectionFinding failed(String subject, LodestoneException failure) {
    return problem(subject, failure.getMessage(), failure.hint())
        .as(Kind.of(failure))
        .remediedBy(failure.remedies());
  }

  static InspectionFinding fine(String subject, String seen) {
    return new InspectionFinding(Verdict.FINE, subject, seen, "");
  }

  static InspectionFinding warning(String subject, String seen, String hint) {
    return new InspectionFinding(Verdict.WARNING, subject, seen, hint);
  }

  static InspectionFinding problem(String subject, String seen, String hint) {
    return new InspectionFinding(Verdict.PROBLEM, subject, seen, hint);
  }

  /** The same finding with another kind. */
  InspectionFinding as(Kind newKind) {
    return new InspectionFinding(verdict, subject, seen, hint, newKind, remedies);
  }

  /** The same finding with these remedies. */
  InspectionFinding remediedBy(List<Remedy> advised) {
    return new InspectionFinding(verdict, subject, seen, hint, kind, advised);
  }
}
