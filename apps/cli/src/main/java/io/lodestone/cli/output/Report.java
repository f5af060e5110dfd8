package io.lodestone.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.Harm;
import io.lodestone.api.Quantities;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Shortfall;
import io.lodestone.cli.hint.Hints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of a command, which can be printed as JSON or as text for people. It consists of
 * facts, each with a name and a value, and of named lists of objects. JSON has one object with all
 * of them. Text has a line for each fact, and a table for each list: see {@link ReportText}.
 *
 * <p>Values are strings, numbers, booleans, times, {@link Size}s, or users' keys as bytes. If a key
 * is not text, JSON has it in Base64, and {@code Base64} is added to the field's name.
 */
public final class Report {
  private final Map<String, Object> facts = new LinkedHashMap<>();
  private final Map<String, List<Map<String, Object>>> lists = new LinkedHashMap<>();
  private final Set<String> omittedFromText = new HashSet<>();

  /** A number of bytes: a plain number in JSON, with a unit for people. */
  public record Size(long bytes) {
    @Override
    public String toString() {
      return Quantities.bytes(bytes);
    }
  }

  /** A value that programs get as {@code code}, and people in other words. */
  public record Worded(String code, String words) {
    @Override
    public String toString() {
      return words;
    }
  }

  public Report fact(String name, Object value) {
    facts.put(name, value);
    return this;
  }

  /** Adds a fact that only programs need, such as an internal id. The text leaves it out. */
  public Report detail(String name, Object value) {
    return fact(name, value).omitFromText(name);
  }

  /** Keeps the fact or list {@code name} only for JSON and YAML. */
  public Report omitFromText(String name) {
    omittedFromText.add(name);
    return this;
  }

  /** Adds a fact that the text leaves out unless it is true. */
  public Report flag(String name, boolean value) {
    return value ? fact(name, true) : detail(name, false);
  }

  /** Adds a count, which the text leaves out if it is zero. */
  public Report count(String name, long count) {
    return count == 0 ? detail(name, count) : fact(name, count);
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

  /** Adds the list {@code harms} for programs. People get them from the runner. */
  public Report harms(List<Harm> harms) {
    harms.forEach(
        harm -> row("harms", "kind", harm.kind().label(), "description", harm.description()));
    return list("harms").omitFromText("harms");
  }

  /** Adds the list {@code shortfalls} for programs. People get them when the command ends. */
  public Report shortfalls(List<Shortfall> shortfalls) {
    for (Shortfall shortfall : shortfalls) {
      row(
          "shortfalls",
          "description",
          RedactedAddresses.text(shortfall.description()),
          "hint",
          Hints.of(shortfall.hint(), shortfall.remedies()));
    }
    return list("shortfalls").omitFromText("shortfalls");
  }

  /** Whether the fact {@code name} exists and is true. */
  public boolean isTrue(String name) {
    return Boolean.TRUE.equals(facts.get(name));
  }

  public JsonNode tree() {
    ObjectNode all = object(facts);
    lists.forEach(
        (name, rows) -> all.putArray(name).addAll(rows.stream().map(Report::object).toList()));
    return all;
  }

  String json() {
    return TerminalSafeJson.indented(tree()) + "\n";
  }

  private static ObjectNode object(Map<String, Object> row) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    row.forEach((name, value) -> put(object, name, value));
    return object;
  }

  private static void put(ObjectNode object, String name, Object value) {
    if (value instanceof ByteString bytes) {
      KeyValueFormatOptions.putBytes(object, name, bytes);
    } else if (value instanceof Size size) {
      object.put(name, size.bytes());
    } else if (value instanceof Worded worded) {
      object.put(name, worded.code());
    } else {
      object.set(name, TerminalSafeJson.scalar(value));
    }
  }

  /** Returns the text for people, with ages as of {@code now} and tables of {@code width}. */
  String text(Instant now, int width) {
    return new ReportText(now, width).of(shown(facts), shown(lists));
  }

  private <V> Map<String, V> shown(Map<String, V> all) {
    Map<String, V> shown = new LinkedHashMap<>(all);
    shown.keySet().removeAll(omittedFromText);
    return shown;
  }
}
