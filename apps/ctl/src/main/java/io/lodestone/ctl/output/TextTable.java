package io.lodestone.ctl.output;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jline.utils.WCWidth;

/** A table, and its lines as etcd's releases of etcdctl draw them. Immutable. */
public record TextTable(List<String> header, List<List<String>> rows) {
  /** Longer cells are wrapped at their blanks. */
  private static final int WRAP_COLUMNS = 30;

  private static final List<String> SIZE_UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");

  public TextTable {
    header = List.copyOf(header);
    rows = List.copyOf(rows);
  }

  /** A number of bytes as a cell: {@code 25 kB}, {@code 1.2 MB}. */
  public static String size(long bytes) {
    if (bytes < 10) {
      return bytes + " B";
    }
    int unit = (Long.toString(bytes).length() - 1) / 3;
    double amount = Math.floor(bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
    return (amount < 10 ? Double.toString(amount) : Long.toString((long) Math.rint(amount)))
        + " "
        + SIZE_UNITS.get(unit);
  }

  /** The number of columns that a terminal needs for the text. */
  public static int width(String text) {
    return text.codePoints().map(letter -> Math.max(0, WCWidth.wcwidth(letter))).sum();
  }

  /** The table in a box of {@code +-|}, with a centered header and cells aligned to the right. */
  public List<String> boxed() {
    int[] widths = IntStream.range(0, header.size()).map(this::columnWidth).toArray();
    String rule =
        IntStream.of(widths)
            .mapToObj(width -> "-".repeat(width + 2))
            .collect(Collectors.joining("+", "+", "+"));
    List<String> lines = new ArrayList<>();
    lines.add(rule);
    lines.add(
        line(column -> centered(header.get(column).toUpperCase(Locale.ROOT), widths[column])));
    lines.add(rule);
    for (List<String> row : rows) {
      List<List<String>> cells = row.stream().map(TextTable::wrapped).toList();
      IntStream.range(0, cells.stream().mapToInt(List::size).max().orElse(0))
          .mapToObj(y -> line(x -> toTheRight(Iterables.get(cells.get(x), y, ""), widths[x])))
          .forEach(lines::add);
    }
    lines.add(rule);
    return lines;
  }

  private int columnWidth(int column) {
    int widest = width(header.get(column));
    for (List<String> row : rows) {
      String cell = row.get(column);
      widest = Math.max(widest, Math.min(width(cell), WRAP_COLUMNS));
      widest = Math.max(widest, wrapped(cell).stream().mapToInt(TextTable::width).max().orElse(0));
    }
    return widest;
  }

  private String line(IntFunction<String> cell) {
    return IntStream.range(0, header.size())
        .mapToObj(cell)
        .collect(Collectors.joining(" | ", "| ", " |"));
  }

  private static String centered(String text, int columns) {
    int gap = columns - width(text);
    return " ".repeat(gap / 2) + text + " ".repeat(gap - gap / 2);
  }

  private static String toTheRight(String text, int columns) {
    return " ".repeat(columns - width(text)) + text;
  }

  /**
   * Breaks a cell into the lines whose unused columns have the least sum of squares, the last line
   * aside.
   */
  private static List<String> wrapped(String cell) {
    List<String> words = Splitter.onPattern("[ \n]").splitToList(cell);
    int columns =
        Math.max(WRAP_COLUMNS, words.stream().mapToInt(TextTable::width).max().orElseThrow());
    long[] cost = new long[words.size()];
    int[] lineEnd = new int[words.size()];
    for (int first = words.size() - 1; first >= 0; first--) {
      cost[first] = Long.MAX_VALUE;
      long unused = columns + 1L;
      for (int end = first + 1; end <= words.size(); end++) {
        unused -= width(words.get(end - 1)) + 1;
        long total = end == words.size() ? 0 : unused * unused + cost[end];
        if (unused >= 0 && total < cost[first]) {
          cost[first] = total;
          lineEnd[first] = end;
        }
      }
    }
    List<String> lines = new ArrayList<>();
    for (int first = 0; first < words.size(); first = lineEnd[first]) {
      lines.add(String.join(" ", words.subList(first, lineEnd[first])));
    }
    return lines;
  }
}
