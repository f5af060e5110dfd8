package io.lodestone.restore.machine.units;

import com.google.common.base.CharMatcher;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Parses the file of an {@code EnvironmentFile} option as systemd.exec(5) describes it. Its syntax
 * is neither a unit's nor a shell's. Used once.
 *
 * <pre>
 * A="one
 *   two"            quotes may span lines, and keep the line break
 * B=one\
 * two               a backslash joins lines, and adds no space
 * C=it's # here     after unquoted text, quotes and # are plain characters
 * export D=1        ignored, since "export D" is not a name
 * </pre>
 *
 * <p>Before release 254, systemd also skipped the line after a comment that ends in a backslash.
 * This class follows the later releases.
 */
public final class EnvironmentFile {
  private static final CharMatcher LINE_END = CharMatcher.anyOf("\r\n");
  private static final CharMatcher BLANK = CharMatcher.anyOf(" \t");
  private static final CharMatcher ESCAPED_IN_QUOTES = CharMatcher.anyOf("\"\\`$");
  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");

  private final String text;
  private int position;

  private EnvironmentFile(String text) {
    this.text = text;
  }

  /** Returns the last value of each variable. Like systemd, it skips lines that assign nothing. */
  public static Map<String, String> parse(String text) {
    return new EnvironmentFile(text).readVariables();
  }

  private Map<String, String> readVariables() {
    Map<String, String> variables = new HashMap<>();
    while (position < text.length()) {
      readWhile(BLANK.or(LINE_END));
      if (accept('#') || accept(';')) {
        readWhile(LINE_END.negate());
        continue;
      }
      // A leading equals sign is part of the name, which is then invalid.
      String name = (accept('=') ? "=" : "") + readWhile(CharMatcher.noneOf("=\r\n"));
      if (accept('=')) {
        variables.put(BLANK.trimTrailingFrom(name), readValue());
      }
    }
    variables.keySet().removeIf(NAME.asMatchPredicate().negate());
    return variables;
  }

  /** A value is any number of quoted parts, and then unquoted text up to the end of the line. */
  private String readValue() {
    StringBuilder value = new StringBuilder();
    while (true) {
      readWhile(BLANK);
      if (accept('\'')) {
        value.append(readWhile(CharMatcher.isNot('\'')));
        accept('\'');
      } else if (accept('"')) {
        readDoubleQuoted(value);
      } else {
        readUnquoted(value);
        return value.toString();
      }
    }
  }

  private void readDoubleQuoted(StringBuilder value) {
    CharMatcher plain = CharMatcher.noneOf("\"\\");
    value.append(readWhile(plain));
    while (accept('\\') && position < text.length()) {
      char escaped = text.charAt(position++);
      if (escaped != '\n') {
        value.append(ESCAPED_IN_QUOTES.matches(escaped) ? "" : "\\").append(escaped);
      }
      value.append(readWhile(plain));
    }
    accept('"');
  }

  private void readUnquoted(StringBuilder value) {
    CharMatcher plain = CharMatcher.noneOf("\\\r\n");
    String part = readWhile(plain);
    while (accept('\\')) {
      value.append(part);
      if (position < text.length()) {
        char escaped = text.charAt(position++);
        if (!LINE_END.matches(escaped)) {
          value.append(escaped);
        }
      }
      part = readWhile(plain);
    }
    value.append(BLANK.trimTrailingFrom(part));
  }

  private boolean accept(char expected) {
    boolean found = position < text.length() && text.charAt(position) == expected;
    if (found) {
      position++;
    }
    return found;
  }

  private String readWhile(CharMatcher matcher) {
    int start = position;
    while (position < text.length() && matcher.matches(text.charAt(position))) {
      position++;
    }
    return text.substring(start, position);
  }
}
