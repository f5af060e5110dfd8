package io.lodestone.kubernetes.print;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prints JSON as the YAML of {@code kubectl get -o yaml}: block style, sorted keys, and lists that
 * are not indented. YAML libraries for Java quote and fold strings differently. Confined to one
 * thread.
 */
public final class KubectlYaml {
  private static final int LONGEST_SIMPLE_KEY = 128;

  private final StringBuilder out = new StringBuilder();
  private final YamlStrings strings = new YamlStrings(out);

  private KubectlYaml() {}

  /** One document, which ends with a line break. */
  public static String of(JsonNode document) {
    KubectlYaml yaml = new KubectlYaml();
    yaml.value(document, 0);
    yaml.newLine(0);
    return yaml.out.toString();
  }

  /** Prints a value at the present position. Its further lines begin in column {@code indent}. */
  private void value(JsonNode value, int indent) {
    if (value.isTextual()) {
      strings.value(value.asText(), indent);
    } else if (value.isBigDecimal()) {
      out.append(GoNumbers.yaml(value.decimalValue()));
    } else if (value.isEmpty()) {
      out.append(KubectlJson.withoutChildren(value));
    } else if (value.isArray()) {
      sequence(value, indent);
    } else {
      mapping(value, indent);
    }
  }

  private void sequence(JsonNode items, int indent) {
    for (int i = 0; i < items.size(); i++) {
      if (i > 0) {
        newLine(indent);
      }
      out.append("- ");
      value(items.get(i), indent + 2);
    }
  }

  private void mapping(JsonNode object, int indent) {
    // This order is not transitive for all keys, which a tree tolerates and a sort does not.
    Set<String> keys = new TreeSet<>(KubectlYaml::compareKeys);
    object.fieldNames().forEachRemaining(keys::add);
    int start = out.length();
    for (String key : keys) {
      if (out.length() > start) {
        newLine(indent);
      }
      entry(key, object.get(key), indent);
    }
  }

  private void entry(String key, JsonNode value, int indent) {
    if (key.contains("\n")
        || key.contains("\r")
        || key.getBytes(UTF_8).length > LONGEST_SIMPLE_KEY) {
      out.append("? ");
      strings.value(key, indent + 2);
      newLine(indent);
      out.append(": ");
      value(value, indent + 2);
      return;
    }
    strings.key(key);
    out.append(':');
    int inner = value.isArray() ? indent : indent + 2;
    if (value.isEmpty()) {
      out.append(' ');
    } else {
      newLine(inner);
    }
    value(value, inner);
  }

  private void newLine(int indent) {
    if (out.charAt(out.length() - 1) != '\n') {
      out.append('\n');
    }
    out.append(" ".repeat(indent));
  }

  /** At the first difference, other characters come before letters, and numbers go by value. */
  private static int compareKeys(String left, String right) {
    int at = Arrays.mismatch(left.toCharArray(), right.toCharArray());
    if (at < 0 || at == left.length() || at == right.length()) {
      return left.length() - right.length();
    }
    int start = at;
    while (start > 0 && Character.isDigit(left.charAt(start - 1))) {
      start--;
    }
    String shared = left.substring(start, at);
    return Comparator.comparing((String key) -> Character.isLetter(key.charAt(at)))
        .thenComparing(key -> new BigInteger("0" + shared + digitsAt(key, at)))
        .thenComparingInt(key -> digitsAt(key, at).length())
        .thenComparingInt(key -> key.codePointAt(at))
        .compare(left, right);
  }

  private static String digitsAt(String key, int from) {
    int end = from;
    while (end < key.length() && Character.isDigit(key.charAt(end))) {
      end++;
    }
    return key.substring(from, end);
  }
}
