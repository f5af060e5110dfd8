package io.lodestone.cli.output;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Formats a {@link Report} for people. A field's name becomes its label, and tells its unit: {@code
 * "restoreSeconds": 2.288} is shown as {@code restore time 2.3 s}. Revisions, ids, keys and paths
 * are shown in full. Immutable.
 */
final class ReportText {
  private static final Pattern DURATION = Pattern.compile("seconds.*|millis|.*(Seconds|Millis)");

  /** The fields that hold sentences, which may be wrapped. */
  private static final Set<String> PROSE =
      Set.of(
          "seen",
          "finding",
          "found",
          "keep",
          "problem",
          "text",
          "note",
          "what",
          "reason",
          "next",
          "reminder",
          "skippedStep",
          "waitingFor");

  /** The labels that are more than the words of a field's name. */
  private static final Map<String, String> LABELS =
      Map.ofEntries(
          entry("alreadyThere", "already copied"),
          entry("asOf", "last updated"),
          entry("aside", "old data"),
          entry("baseOf", "base taken"),
          entry("begun", "started"),
          entry("bytes", "size"),
          entry("bytesToDelete", "size to delete"),
          entry("captured", "recorded hash"),
          entry("capturedAfterSeconds", "captured after"),
          entry("capturedRevision", "recorded at revision"),
          entry("compactRevision", "compacted at"),
          entry("differencesBeside", "other differences"),
          entry("durableRevision", "backed up to revision"),
          entry("estimatedSeconds", "estimated time"),
          entry("fine", "healthy"),
          entry("fromTime", "from"),
          entry("heir", "promoted replica"),
          entry("holdMillis", "hold left"),
          entry("keptExtra", "kept (not in the backup)"),
          entry("keptNewer", "kept (changed since)"),
          entry("lagMillis", "lag"),
          entry("lagRevisions", "revisions behind"),
          entry("lastSeq", "last entry"),
          entry("leftOutForLease", "skipped (had a lease)"),
          entry("leftOutRevisions", "later revisions dropped"),
          entry("changedMeanwhile", "skipped (changed meanwhile)"),
          entry("livingRevision", "current revision"),
          entry("lostSeconds", "writes lost"),
          entry("made", "base created"),
          entry("millis", "duration"),
          entry("promised", "retained points"),
          entry("proof", "comparison"),
          entry("provedAt", "verified at"),
          entry("provedRevision", "verified revision"),
          entry("rehearsedMillis", "trial comparison took"),
          entry("restoreSeconds", "restore time"),
          entry("resumedAt", "resumed at revision"),
          entry("same", "unchanged"),
          entry("seconds", "duration"),
          entry("secondsToCatchUp", "time to catch up"),
          entry("seededRevision", "first copy at revision"),
          entry("seen", "finding"),
          entry("sideStateEqual", "leases and auth match"),
          entry("skippedStep", "left to do"),
          entry("sourceHashAt", "source hashed at"),
          entry("sourceIsFenced", "source writes stopped"),
          entry("stateOf", "state as of"),
          entry("timeFrom", "time taken from"),
          entry("toTime", "to"),
          entry("writerStopped", "writer shut down cleanly"),
          entry("writersWaitedMillis", "writers waited"));

  private final Instant now;
  private final int width;

  /**
   * @param width the columns that tables must fit into
   */
  ReportText(Instant now, int width) {
    this.now = now;
    this.width = width;
  }

  /** Returns the facts, a verdict first; then a table for each list; then the empty lists. */
  String of(Map<String, Object> facts, Map<String, List<Map<String, Object>>> lists) {
    List<String> names =
        facts.keySet().stream()
            .filter(name -> !(facts.get(name) instanceof Collection<?> items && items.isEmpty()))
            .sorted(Comparator.comparing(name -> !name.equals("verdict")))
            .toList();
    List<String> blocks = new ArrayList<>();
    blocks.add(
        TerminalTable.pairs(
            names.stream().map(name -> column(name, List.of(facts.get(name)))).toList(),
            0,
            "",
            width));
    StringBuilder empty = new StringBuilder();
    lists.forEach(
        (name, rows) -> {
          if (rows.isEmpty()) {
            empty.append(label(name)).append(": none\n");
          } else {
            blocks.add((lists.size() > 1 ? label(name) + ":\n" : "") + table(rows));
          }
        });
    blocks.add(empty.toString());
    return blocks.stream().filter(block -> !block.isEmpty()).collect(Collectors.joining("\n"));
  }

  private String table(List<Map<String, Object>> rows) {
    List<TerminalTable.Column> columns = new ArrayList<>();
    for (String name : rows.get(0).keySet()) {
      List<Object> values = rows.stream().map(row -> row.getOrDefault(name, "")).toList();
      TerminalTable.Column column = column(name, values);
      if (rows.get(0).size() == 1 || !column.cells().stream().allMatch(String::isEmpty)) {
        columns.add(column);
      }
    }
    return new TerminalTable(columns).fittedTo(width);
  }

  private TerminalTable.Column column(String name, List<Object> values) {
    return new TerminalTable.Column(
        label(name), kind(name, values), values.stream().map(value -> shown(name, value)).toList());
  }

  private static TerminalTable.Kind kind(String name, List<Object> values) {
    if (name.equals("hint")) {
      return TerminalTable.Kind.NOTE;
    }
    if (values.stream().allMatch(v -> v instanceof Number || v instanceof Report.Size)) {
      return TerminalTable.Kind.NUMBER;
    }
    return PROSE.contains(name) || values.stream().allMatch(Instant.class::isInstance)
        ? TerminalTable.Kind.PROSE
        : TerminalTable.Kind.LITERAL;
  }

  /** Formats a value on one line, and a key so that it can be typed again. */
  private String shown(String name, Object value) {
    if (value instanceof ByteString key) {
      return KeyText.of(key);
    }
    if (value instanceof Boolean yes) {
      return yes ? "yes" : "no";
    }
    if (value instanceof Instant time) {
      // The start of a restorable range is rounded up, so that it can be passed to --at.
      return Quantities.timeAndAge(
          name.equals("fromTime") ? time.plusNanos(999_999_999) : time, now);
    }
    if (value instanceof Number number) {
      return shown(name, number);
    }
    if (value instanceof Collection<?> items) {
      return items.stream().map(item -> shown(name, item)).collect(Collectors.joining(", "));
    }
    // A verdict stays in capitals, so that PROBLEM stands out.
    return value instanceof Enum<?> && !name.equals("verdict")
        ? value.toString().replace('_', ' ').toLowerCase(Locale.ROOT)
        : KeyText.visible(value.toString());
  }

  private static String shown(String name, Number number) {
    if (DURATION.matcher(name).matches()) {
      double millis = number.doubleValue() * (name.endsWith("illis") ? 1 : 1000);
      return millis < 0 ? "unknown" : Quantities.duration(Duration.ofMillis(Math.round(millis)));
    }
    boolean isRevision = name.endsWith("evision") || name.equals("resumedAt");
    return isRevision && number.longValue() <= 0 ? "none" : number.toString();
  }

  private static String label(String name) {
    return LABELS.getOrDefault(
        name,
        name.replaceAll("(?<=[a-z0-9])(?=[A-Z])", " ")
            .toLowerCase(Locale.ROOT)
            .replaceFirst(" (seconds|millis)$", "")
            .replace("hash kv", "HashKV"));
  }
}
