package io.lodestone.cli.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.lodestone.api.Quantities;
import io.lodestone.backup.status.Coverage;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats the ranges and gaps of a lineage for {@code status}. Immutable. */
record CoverageDisplay(Coverage coverage, Instant now) {
  private static final int MOST_GAPS = 3;

  /** Gives only the newest range as unbroken. */
  String sentence() {
    List<Range> ranges = coverage.ranges();
    if (ranges.isEmpty()) {
      return "cannot be restored";
    }
    Range newest = ranges.get(ranges.size() - 1);
    String from = age(newest.from());
    String to = age(newest.to());
    String unbroken =
        "can be restored " + (from.equals(to) ? "as it was " + to : "from " + from + " to " + to);
    return ranges.size() == 1
        ? unbroken
        : unbroken
            + (coverage.gaps().isEmpty()
                ? ", and before the last restore"
                : ", and with " + Quantities.count(coverage.gaps().size(), "gap"))
            + " back to "
            + age(ranges.get(0).from());
  }

  /** Describes the newest gaps that retention has not made on purpose. */
  List<String> gapLines() {
    List<String> lines =
        Lists.reverse(coverage.gaps()).stream()
            .filter(gap -> gap.cause() != Coverage.Cause.EXPIRED)
            .map(CoverageDisplay::line)
            .toList();
    if (lines.size() <= MOST_GAPS) {
      return lines;
    }
    String more = "gap: " + (lines.size() - MOST_GAPS) + " more, which --output json lists";
    return Stream.concat(lines.stream().limit(MOST_GAPS), Stream.of(more)).toList();
  }

  private static String line(Coverage.Gap gap) {
    return "gap: revisions "
        + gap.firstRevision()
        + " to "
        + gap.lastRevision()
        + ", between "
        + Quantities.time(gap.after())
        + " and "
        + Quantities.time(gap.before())
        + (gap.cause() == Coverage.Cause.DAMAGED
            ? ", need a damaged object"
            : ", were compacted before they were backed up");
  }

  void addTo(ObjectNode json) {
    ArrayNode ranges = json.putArray("ranges");
    for (Range range : coverage.ranges()) {
      ranges
          .addObject()
          .put("firstRevision", range.firstRevision())
          .put("lastRevision", range.lastRevision())
          .put("from", range.from().toString())
          .put("to", range.to().toString());
    }
    ArrayNode gaps = json.putArray("gaps");
    for (Coverage.Gap gap : coverage.gaps()) {
      gaps.addObject()
          .put("firstRevision", gap.firstRevision())
          .put("lastRevision", gap.lastRevision())
          .put("after", gap.after().toString())
          .put("before", gap.before().toString())
          .put("cause", gap.cause().name().toLowerCase(Locale.ROOT));
    }
  }

  private String age(Instant time) {
    return Quantities.age(time, now);
  }
}
