package io.lodestone.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a command, which can be printed as JSON or as text for people. It consists of
 * facts, each with a name and a value, and of named lists of objects. JSON has one object with all
 * of them. Text has a line for each fact, and a table for each list.
 *
 * <p>Values are strings, numbers, booleans, times, {@link Size}s, or users' keys as bytes. If a key
 * is not text, JSON has it in Base64, and {@code Base64} is added to the field's name.
 */
public final class Report {
  private static final ObjectMapper JSON =
      TerminalSafeJson.mapper().enable(SerializationFeature.INDENT_OUTPUT);

  private final Map<String, Object> facts = new LinkedHashMap<>();
  private final Map<String, List<Map<String, Object>>> lists = new LinkedHashMap<>();

  /** A number of bytes: a plain number in JSON, with a unit for people. */
  public record Size(long bytes) {
    @Override
    public String toString() {
      if (bytes < 1024) {
        return bytes + " B";
      }
      int unit = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
      return String.format(
          Locale.ROOT, "%.1f %siB", bytes / Math.pow(1024, unit), "kMGTPE".charAt(unit - 1));
    }
  }

  public Report fact(String name, Object value) {
    facts.put(name, value);
    return this;
  }

  /**
   * Adds an object to the list {@code name}: keys and values by turns. All objects of a list have
   * the same keys.
   */
  public Report row(String name, Object... keysAndValues) {
    Map<String, Object> row = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      row.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    lists.computeIfAbsent(name, any -> new ArrayList<>()).add(row);
    return this;
  }

  /** Adds the list {@code name} without objects, unless it exists already. */
  public Report list(String name) {
    lists.computeIfAbsent(name, any -> new ArrayList<>());
    return this;
  }

  /** Whether the fact {@code name} exists and is true. */
  public boolean isTrue(String name) {
    return Boolean.TRUE.equals(facts.get(name));
  }

  public JsonNode tree() {
    return JSON.valueToTree(fields());
  }

  private Map<String, Object> fields() {
    Map<String, Object> all = plain(facts);
    lists.forEach((name, rows) -> all.put(name, rows.stream().map(Report::plain).toList()));
    return all;
  }

  String json() {
    try {
      return JSON.writeValueAsString(fields()) + "\n";
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a report has only plain values", e);
    }
  }

  private static Map<String, Object> plain(Map<String, Object> row) {
    Map<String, Object> plain = new LinkedHashMap<>();
    row.forEach(
        (name, value) -> {
          if (value instanceof ByteString bytes && !bytes.isValidUtf8()) {
            plain.put(name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
          } else {
            plain.put(name, plain(value));
          }
        });
    return plain;
  }

  private static Object plain(Object value) {
    if (value instanceof Size size) {
      return size.bytes();
    }
    if (value instanceof ByteString bytes) {
      return bytes.toStringUtf8();
    }
    return value instanceof Number || value instanceof Boolean ? value : value.toString();
  }

  String text() {
    StringBuilder text = new StringBuilder();
    int width =
        facts.keySet().stream().map(Report::spoken).mapToInt(String::length).max().orElse(0);
    facts.forEach(
        (name, value) ->
            text.append(
                String.format(Locale.ROOT, "%-" + width + "s  %s%n", spoken(name), shown(value))));
    lists.forEach(
        (name, rows) -> {
          text.append(text.isEmpty() ? "" : "\n")
              .append(rows.isEmpty() ? spoken(name) + ": none\n" : table(rows));
        });
    return text.toString();
  }

  private static String table(List<Map<String, Object>> rows) {
    TextTable table =
        new TextTable(
            rows.get(0).keySet().stream()
                .map(key -> spoken(key).toUpperCase(Locale.ROOT))
                .toList());
    rows.forEach(row -> table.add(row.values().stream().map(Report::shown).toList()));
    return table.toString();
  }

  /** Formats a value on one line, and a key so that it can be typed again. */
  private static String shown(Object value) {
    return value instanceof ByteString key ? KeyText.of(key) : KeyText.visible(value.toString());
  }

  /** {@code lastRevision} as people write it: {@code last revision}. */
  private static String spoken(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
  }

  /**
   * Formats rows as a table with headings. Each column is as wide as its widest cell, and numbers
   * are aligned to the right.
   */
  private static final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    TextTable(List<String> headings) {
      rows.add(headings);
    }

    void add(List<String> cells) {
      rows.add(cells);
    }

    @Override
    public String toString() {
      int columns = rows.get(0).size();
      StringBuilder text = new StringBuilder();
      for (List<String> row : rows) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < columns; column++) {
          line.append(column == 0 ? "" : "  ").append(cell(row, column));
        }
        text.append(line.toString().stripTrailing()).append('\n');
      }
      return text.toString();
    }

    private String cell(List<String> row, int column) {
      int width = rows.stream().mapToInt(cells -> cells.get(column).length()).max().orElse(0);
      boolean number =
          rows.size() > 1
              && rows.stream()
                  .skip(1)
                  .allMatch(cells -> cells.get(column).matches("[-0-9.,]*( [kMGT]i?B)?"));
      String padding = " ".repeat(width - row.get(column).length());
      return number ? padding + row.get(column) : row.get(column) + padding;
    }
  }
}
