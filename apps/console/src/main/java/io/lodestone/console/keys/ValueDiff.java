package io.lodestone.console.keys;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.keys.FormattedValue.Format;
import io.lodestone.console.text.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The difference between two values, line by line. Immutable.
 *
 * @param equal whether the bytes are equal; if not, they may still differ only where they are
 *     masked, truncated or indented
 */
public record ValueDiff(boolean equal, boolean masked, boolean truncated, List<Line> lines) {
  private static final int CONTEXT_LINES = 3;

  /** What happened to a line. */
  public enum Change {
    SAME,
    REMOVED,
    ADDED,
    /** Stands for lines that are the same, and far from any change. */
    SKIPPED
  }

  /** One line of the difference. */
  public record Line(Change change, String text) {}

  /** Compares two versions in the best format that both have. A missing one has no lines. */
  public static ValueDiff of(
      ValueFormatter formatter, Optional<KeyValue> before, Optional<KeyValue> after) {
    List<FormattedValue> best =
        Stream.concat(before.stream(), after.stream())
            .map(row -> formatter.format(row, Optional.empty()))
            .toList();
    Optional<Format> common =
        Stream.of(Format.values())
            .filter(format -> best.stream().allMatch(value -> value.formats().contains(format)))
            .findFirst();
    Function<Optional<KeyValue>, List<String>> lines =
        row -> row.map(found -> formatter.format(found, common).lines()).orElse(List.of());
    return new ValueDiff(
        before.map(KeyValue::getValue).equals(after.map(KeyValue::getValue)),
        best.stream().anyMatch(FormattedValue::masked),
        best.stream().anyMatch(FormattedValue::truncated),
        compare(lines.apply(before), lines.apply(after)));
  }

  private static List<Line> compare(List<String> before, List<String> after) {
    List<Line> lines = new ArrayList<>();
    List<String> added = new ArrayList<>();
    int done = 0;
    for (AbstractDelta<String> delta :
        DiffUtils.diff(before, after, new MyersDiffWithLinearSpace<>()).getDeltas()) {
      int position = delta.getSource().getPosition();
      if (position > done) { // of changes that touch, all removed lines come before the added ones
        add(lines, Change.ADDED, added);
        added.clear();
        addSame(
            lines,
            before.subList(done, position),
            lines.isEmpty() ? 0 : CONTEXT_LINES,
            CONTEXT_LINES);
      }
      add(lines, Change.REMOVED, delta.getSource().getLines());
      added.addAll(delta.getTarget().getLines());
      done = Math.max(done, position + delta.getSource().size());
    }
    add(lines, Change.ADDED, added);
    if (!lines.isEmpty()) {
      addSame(lines, before.subList(done, before.size()), CONTEXT_LINES, 0);
    }
    return lines;
  }

  /** Adds the first {@code head} and the last {@code tail} of lines that are the same. */
  private static void addSame(List<Line> lines, List<String> same, int head, int tail) {
    if (same.size() <= head + tail + CONTEXT_LINES) {
      add(lines, Change.SAME, same);
      return;
    }
    add(lines, Change.SAME, same.subList(0, head));
    lines.add(new Line(Change.SKIPPED, Formats.count(same.size() - head - tail, "unchanged line")));
    add(lines, Change.SAME, same.subList(same.size() - tail, same.size()));
  }

  private static void add(List<Line> lines, Change change, List<String> texts) {
    texts.forEach(text -> lines.add(new Line(change, text)));
  }
}
