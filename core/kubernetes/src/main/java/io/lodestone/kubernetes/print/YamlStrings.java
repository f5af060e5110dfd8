package io.lodestone.kubernetes.print;

import io.lodestone.api.KeyText;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Chooses among YAML's four styles for a string, and folds long lines, as kubectl does. kubectl
 * reads YAML 1.1, in which {@code no} and {@code 1:30} are no strings. Confined to one thread.
 */
final class YamlStrings {
  private static final int WIDTH = 80;
  private static final Pattern OTHER_TYPE =
      Pattern.compile(
          "|[~yYnN]|<<|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF|[tT]rue|TRUE|[fF]alse|FALSE|[nN]ull|NULL"
              + "|\\.(nan|NaN|NAN)|[-+]?\\.(inf|Inf|INF)"
              + "|[-+]?\\d[\\d_]*+(:[0-5]?\\d){1,99}(\\.[\\d_]*)?"
              + "|\\d{4}-(0?[1-9]|1[0-2])-(0?[1-9]|[12]\\d|3[01])"
              + "([Tt]\\d\\d?(:\\d\\d?){2}([.,]\\d+)?(Z|[-+]\\d\\d:\\d\\d)| +\\d\\d?(:\\d\\d?){2}([.,]\\d+)?)?");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\.\\d++|\\d++(\\.\\d*+)?)([eE][-+]?\\d+)?");
  private static final Pattern OTHER_RADIX =
      Pattern.compile("[-+]?0([xX]0*\\p{XDigit}{1,16}|[oO][0-7]+|[bB][01]+)|0b[-+][01]+");
  private static final Pattern NOT_PLAIN =
      Pattern.compile("^(---|\\.\\.\\.|[ #,\\[\\]{}&*!|>'\"%@`]|[-?]( |$))|: | #|[: ]$");
  private static final String ESCAPED = "\0\007\b\t\n\013\f\r\033\"\\\u0085\u2028\u2029";
  private static final String ESCAPES = "0abtnvfre\"\\NLP";

  private final StringBuilder out;

  YamlStrings(StringBuilder out) {
    this.out = out;
  }

  void key(String text) {
    flow(text, 0, Integer.MAX_VALUE);
  }

  /** Appends a string whose further lines begin in column {@code indent}. */
  void value(String text, int indent) {
    if (text.contains("\n") && isPrintable(text) && !text.contains(" \n") && !text.endsWith(" ")) {
      literal(text, indent);
    } else {
      flow(text, indent, WIDTH);
    }
  }

  private void literal(String text, int indent) {
    out.append(text.startsWith(" ") || text.startsWith("\n") ? "|2" : "|");
    if (!text.endsWith("\n")) {
      out.append('-');
    } else if (text.equals("\n") || text.endsWith("\n\n")) {
      out.append('+');
    }
    out.append('\n');
    text.lines()
        .forEach(
            line -> out.append(line.isEmpty() ? "" : " ".repeat(indent)).append(line).append('\n'));
  }

  private void flow(String text, int indent, int width) {
    if (text.contains("\n") || !isPrintable(text) || readsAsOtherType(text)) {
      fold("\"", escaped(text), indent, width);
    } else if (NOT_PLAIN.matcher(text).find()) {
      fold("'", text.replace("'", "''"), indent, width);
    } else {
      fold("", text, indent, width);
    }
  }

  /** Breaks at blanks beyond the width. Only double quotes can keep a blank after a break. */
  private void fold(String quote, String text, int indent, int width) {
    out.append(quote);
    int lineStart = out.lastIndexOf("\n") + 1;
    for (int i = 0; i < text.length(); i++) {
      boolean firstBlank =
          text.charAt(i) == ' ' && i > 0 && i < text.length() - 1 && text.charAt(i - 1) != ' ';
      boolean blankFollows = firstBlank && text.charAt(i + 1) == ' ';
      if (firstBlank && out.length() - lineStart > width && (!blankFollows || quote.equals("\""))) {
        lineStart = out.append('\n').length();
        out.append(" ".repeat(indent)).append(blankFollows ? "\\" : "");
      } else {
        out.append(text.charAt(i));
      }
    }
    out.append(quote);
  }

  private static boolean readsAsOtherType(String text) {
    String number = text.startsWith("_") ? text : text.replace("_", "");
    return OTHER_TYPE.matcher(text).matches()
        || OTHER_RADIX.matcher(number).matches()
        || (DECIMAL.matcher(number).matches() && Double.isFinite(Double.parseDouble(number)));
  }

  private static String escaped(String text) {
    StringBuilder escaped = new StringBuilder();
    for (int letter : text.codePoints().toArray()) {
      if (ESCAPED.indexOf(letter) >= 0) {
        escaped.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(letter)));
      } else if (isPrintable(letter)) {
        escaped.appendCodePoint(letter);
      } else {
        escaped.append(
            String.format(
                Locale.ROOT,
                letter <= 0xff ? "\\x%02X" : letter <= 0xffff ? "\\u%04X" : "\\U%08X",
                letter));
      }
    }
    return escaped.toString();
  }

  private static boolean isPrintable(String text) {
    return text.codePoints().allMatch(letter -> letter == '\n' || isPrintable(letter));
  }

  private static boolean isPrintable(int letter) {
    return letter <= 0xfffd && letter != 0xfeff && !KeyText.isHidden(letter);
  }
}
