package io.lodestone.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lays out a table for a terminal. A table that is too wide has its sentences wrapped; if that is
 * not enough, the last cell of each row moves below it, or else each row becomes a block with one
 * line for each cell. No cell is ever cut. Immutable.
 */
final class TerminalTable {
  private static final String GAP = "  ";
  private static final int NARROWEST_PROSE = 20;

  /** What stays on one line: a number and its unit, a quotation, a short aside, or a word. */
  private static final Pattern WORD =
      Pattern.compile(
          "[0-9.]+ (?:[KMGT]iB|B|ms|s|min|h|d|%)(?![a-z])\\S*|'[^']*'\\S*|\\([^()]{1,18}\\)\\S*|\\S+");

  enum Kind {
    /** Aligned to the right. */
    NUMBER,
    /** Text that people copy, such as a key or a path. Never wrapped. */
    LITERAL,
    /** Sentences, which are wrapped between words. */
    PROSE,
    /** Printed on a line of its own below its row, and wrapped around any command in it. */
    NOTE
  }

  record Column(String label, Kind kind, List<String> cells) {
    int width() {
      return Math.max(label.length(), cells.stream().mapToInt(String::length).max().orElse(0));
    }

    /** Wraps a line that ends with a cell of this column, if the cell is a sentence. */
    String wrapped(String line, int width) {
      return kind == Kind.PROSE || kind == Kind.NOTE ? TerminalText.wrap(line, width) : line;
    }

    int narrowest() {
      if (kind != Kind.PROSE) {
        return width();
      }
      int longestWord =
          cells.stream()
              .flatMap(cell -> words(cell).stream())
              .mapToInt(String::length)
              .max()
              .orElse(0);
      return Math.min(width(), Math.max(Math.max(NARROWEST_PROSE, label.length()), longestWord));
    }
  }

  private final List<Column> all;
  private final List<Column> columns;
  private final int rows;

  TerminalTable(List<Column> columns) {
    this(columns, columns.stream().filter(column -> column.kind() != Kind.NOTE).toList());
  }

  /** Those of {@code all} that are not among {@code columns} are printed below each row. */
  private TerminalTable(List<Column> all, List<Column> columns) {
    this.all = List.copyOf(all);
    this.columns = columns;
    this.rows = all.isEmpty() ? 0 : all.get(0).cells().size();
  }

  /** Returns a line for each column, with its label and its cell of this row. */
  static String pairs(List<Column> columns, int row, String indent, int width) {
    int labels = columns.stream().mapToInt(column -> column.label().length()).max().orElse(0);
    StringBuilder text = new StringBuilder();
    for (Column column : columns) {
      String line =
          indent + column.label() + padding(column.label(), labels) + GAP + column.cells().get(row);
      text.append(column.wrapped(line, width)).append('\n');
    }
    return text.toString();
  }

  String fittedTo(int width) {
    if (columns.size() <= 1 || fits(width)) {
      return table(width);
    }
    TerminalTable narrower = new TerminalTable(all, columns.subList(0, columns.size() - 1));
    return narrower.columns.size() > 1 && narrower.fits(width)
        ? narrower.table(width)
        : blocks(width);
  }

  private boolean fits(int width) {
    return columns.stream().mapToInt(Column::narrowest).sum() + gaps() <= width;
  }

  private int gaps() {
    return GAP.length() * (columns.size() - 1);
  }

  private String table(int width) {
    int[] widths = columns.stream().mapToInt(Column::width).toArray();
    int[] narrowest = columns.stream().mapToInt(Column::narrowest).toArray();
    int excess = Arrays.stream(widths).sum() + gaps() - width;
    for (int i = widths.length - 1; i >= 0 && excess > 0; i--) {
      int given = Math.min(excess, widths[i] - narrowest[i]);
      widths[i] -= given;
      excess -= given;
    }
    return table(widths, width);
  }

  private String table(int[] widths, int width) {
    List<Column> below = all.stream().filter(column -> !columns.contains(column)).toList();
    StringBuilder text = new StringBuilder();
    text.append(lines(columns.stream().map(TerminalTable::heading).toList(), widths));
    for (int i = 0; i < rows; i++) {
      int row = i;
      text.append(lines(columns.stream().map(column -> column.cells().get(row)).toList(), widths));
      for (Column note : below) {
        if (!note.cells().get(row).isEmpty()) {
          text.append(note.wrapped(GAP + note.label() + ": " + note.cells().get(row), width))
              .append('\n');
        }
      }
    }
    return text.toString();
  }

  private static String heading(Column column) {
    return column.label().toUpperCase(Locale.ROOT);
  }

  private String lines(List<String> cells, int[] widths) {
    if (widths.length == 1 && columns.get(0).kind() == Kind.PROSE) {
      // Only the indentation shows where the next row begins.
      return TerminalText.wrap(cells.get(0), widths[0]) + "\n";
    }
    List<List<String>> wrapped =
        IntStream.range(0, widths.length).mapToObj(i -> wrap(cells.get(i), widths[i])).toList();
    int height = wrapped.stream().mapToInt(List::size).max().orElse(0);
    StringBuilder text = new StringBuilder();
    for (int line = 0; line < height; line++) {
      List<String> parts = new ArrayList<>();
      for (int i = 0; i < widths.length; i++) {
        String part = line < wrapped.get(i).size() ? wrapped.get(i).get(line) : "";
        String padding = padding(part, widths[i]);
        parts.add(columns.get(i).kind() == Kind.NUMBER ? padding + part : part + padding);
      }
      text.append(String.join(GAP, parts).stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private String blocks(int width) {
    return IntStream.range(0, rows)
        .mapToObj(row -> block(row, width))
        .collect(Collectors.joining("\n"));
  }

  private String block(int row, int width) {
    List<Column> filled = all.stream().filter(one -> !one.cells().get(row).isEmpty()).toList();
    return pairs(filled, row, GAP, width);
  }

  private static List<String> wrap(String cell, int width) {
    if (cell.length() <= width) {
      return List.of(cell);
    }
    List<String> lines = new ArrayList<>();
    for (String word : words(cell)) {
      int last = lines.size() - 1;
      if (last >= 0 && lines.get(last).length() + 1 + word.length() <= width) {
        lines.set(last, lines.get(last) + " " + word);
      } else {
        lines.add(word);
      }
    }
    return lines;
  }

  private static List<String> words(String cell) {
    return WORD.matcher(cell).results().map(MatchResult::group).toList();
  }

  private static String padding(String text, int width) {
    return " ".repeat(Math.max(0, width - text.length()));
  }
}
