package io.lodestone.kubernetes.print;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.KeyText;
import java.util.HexFormat;
import java.util.Map;

/** Prints JSON as {@code kubectl get -o json} does: sorted keys, four blanks, and Go's escapes. */
public final class KubectlJson {
  private static final String INDENT = "    ";
  private static final String ESCAPED = "\"\\\b\f\n\r\t";
  private static final String ESCAPES = "\"\\bfnrt";

  private final StringBuilder out = new StringBuilder();

  private KubectlJson() {}

  /** One document, which ends with a line break. */
  public static String of(JsonNode document) {
    KubectlJson json = new KubectlJson();
    json.value(document, "\n");
    return json.out.append('\n').toString();
  }

  private void value(JsonNode value, String newLine) {
    if (value.isTextual()) {
      string(value.asText());
    } else if (value.isFloatingPointNumber()) {
      out.append(GoNumbers.json(value.decimalValue()));
    } else if (value.isEmpty()) {
      out.append(withoutChildren(value));
    } else if (value.isArray()) {
      array(value, newLine);
    } else {
      object(value, newLine);
    }
  }

  /** A scalar as it is, or an empty array or object. Their {@code toString} starts a mapper. */
  static String withoutChildren(JsonNode value) {
    if (value.isContainerNode()) {
      return value.isArray() ? "[]" : "{}";
    }
    return value.asText();
  }

  private void array(JsonNode items, String newLine) {
    char before = '[';
    for (JsonNode item : items) {
      out.append(before).append(newLine).append(INDENT);
      value(item, newLine + INDENT);
      before = ',';
    }
    out.append(newLine).append(']');
  }

  private void object(JsonNode object, String newLine) {
    char before = '{';
    for (String key : object.propertyStream().map(Map.Entry::getKey).sorted().toList()) {
      out.append(before).append(newLine).append(INDENT);
      string(key);
      out.append(": ");
      value(object.get(key), newLine + INDENT);
      before = ',';
    }
    out.append(newLine).append('}');
  }

  private void string(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (ESCAPED.indexOf(letter) >= 0) {
        out.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(letter)));
      } else if ("<>&".indexOf(letter) >= 0
          || (KeyText.isHidden(letter) && !Character.isSurrogate(letter))) {
        out.append("\\u").append(HexFormat.of().toHexDigits(letter));
      } else {
        out.append(letter);
      }
    }
    out.append('"');
  }
}
