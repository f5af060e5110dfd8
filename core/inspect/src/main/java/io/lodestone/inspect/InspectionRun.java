package io.lodestone.inspect;

import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.inspect.InspectionFinding.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The findings of inspections that ran together. Immutable.
 *
 * @param at when the last of them ended
 */
public record InspectionRun(Instant at, List<Entry> entries) {
  public InspectionRun {
    entries = List.copyOf(entries);
  }

  /** A finding, and the {@link Inspection#name} of the inspection that made it. */
  public record Entry(String inspection, InspectionFinding finding) {}

  /** The number of findings with this verdict. */
  public long count(Verdict verdict) {
    return entries.stream().filter(entry -> entry.finding().verdict() == verdict).count();
  }

  private long count(Kind kind) {
    return entries.stream().filter(entry -> entry.finding().kind() == kind).count();
  }

  /** The number of members that differ from most of the others; empty if none were compared. */
  public OptionalLong differingMembers() {
    long differing = count(Kind.MEMBERS_DIFFER);
    return differing + count(Kind.MEMBERS_EQUAL) == 0
        ? OptionalLong.empty()
        : OptionalLong.of(differing);
  }

  /** Adds a difference between the members that was found outside this run. */
  public InspectionRun withDifferingMember(String seen, String hint) {
    Entry found =
        new Entry(
            "consistency",
            InspectionFinding.problem("cluster", seen, hint).as(Kind.MEMBERS_DIFFER));
    return new InspectionRun(at, Stream.concat(entries.stream(), Stream.of(found)).toList());
  }
}
