package io.lodestone.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.google.protobuf.ByteString;
import io.lodestone.api.Quantities;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a command, which can be printed as JSON or as text for people. It consists of
 * facts, each with a name and a value, and of named lists of objects. JSON has one object with all
 * of them. Text has a line for each fact, and a table for each list: see {@link ReportText}.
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
      return Quantities.bytes(bytes);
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

  /** Returns the text for people, with ages as of {@code now} and tables of {@code width}. */
  String text(Instant now, int width) {
    return new ReportText(now, width).of(facts, lists);
  }
}
