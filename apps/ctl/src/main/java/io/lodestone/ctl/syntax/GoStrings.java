package io.lodestone.ctl.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.ctl.exit.CtlFailure;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and reads Go's string literals, which etcdctl prints as fields and reads in transactions.
 */
public final class GoStrings {
  /** A literal in double quotes, as a regular expression. */
  public static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"";

  private static final Pattern WORD =
      Pattern.compile(QUOTED + "|'[^']*+'|[^'\"\\s]\\S*+", Pattern.DOTALL);
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:([abfnrtv\\\\\"])|x(\\p{XDigit}{2})|([0-3][0-7]{2})|u(\\p{XDigit}{4})|U(00\\p{XDigit}{6})|)");
  private static final String CONTROLS = "\007\b\f\n\r\t\013\\\"";
  private static final String CONTROL_NAMES = "abfnrtv\\\"";
  private static final int LONGEST_CHARACTER_BYTES = 4;

  private GoStrings() {}

  public static String quote(String text) {
    return quote(ByteString.copyFromUtf8(text));
  }

  /** The literal that Go's {@code %q} prints. */
  public static String quote(ByteString bytes) {
    StringBuilder literal = new StringBuilder("\"");
    int at = 0;
    while (at < bytes.size()) {
      int length = characterLength(bytes, at);
      if (length == 0) {
        literal.append(KeyText.hex(bytes.substring(at, at + 1)));
      } else {
        append(
            literal,
            length == 1
                ? bytes.byteAt(at)
                : bytes.substring(at, at + length).toStringUtf8().codePointAt(0));
      }
      at += Math.max(1, length);
    }
    return literal.append('"').toString();
  }

  /** The number of bytes of the UTF-8 character that begins at {@code at}; 0 if none does. */
  private static int characterLength(ByteString bytes, int at) {
    if (bytes.byteAt(at) >= 0) {
      return 1;
    }
    for (int length = 2;
        length <= LONGEST_CHARACTER_BYTES && at + length <= bytes.size();
        length++) {
      if (bytes.substring(at, at + length).isValidUtf8()) {
        return length;
      }
    }
    return 0;
  }

  private static void append(StringBuilder literal, int letter) {
    int control = CONTROLS.indexOf(letter);
    if (control >= 0) {
      literal.append('\\').append(CONTROL_NAMES.charAt(control));
    } else if (isPrintable(letter)) {
      literal.appendCodePoint(letter);
    } else if (letter < 0x80) {
      literal.append("\\x").append(HexFormat.of().toHexDigits((byte) letter));
    } else if (Character.isBmpCodePoint(letter)) {
      literal.append("\\u").append(HexFormat.of().toHexDigits((char) letter));
    } else {
      literal.append("\\U").append(HexFormat.of().toHexDigits(letter));
    }
  }

  private static boolean isPrintable(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.PRIVATE_USE,
          Character.SURROGATE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.SPACE_SEPARATOR -> letter == ' ';
      default -> true;
    };
  }

  /** Splits a line of a transaction or of an interactive watch into words, which may be quoted. */
  public static List<Argument> words(ByteString line) {
    return WORD.matcher(line.toString(ISO_8859_1))
        .results()
        .map(word -> word.group())
        .map(
            word ->
                Argument.of(
                    word.startsWith("\"") || word.startsWith("'")
                        ? unquote(word)
                        : ByteString.copyFrom(word, ISO_8859_1)))
        .toList();
  }

  /**
   * The bytes that a literal stands for. Only double quotes have escapes.
   *
   * @param literal with its quotes, one character for each byte
   */
  public static ByteString unquote(String literal) {
    String content = literal.substring(1, literal.length() - 1);
    return ByteString.copyFrom(
        literal.startsWith("\"")
            ? ESCAPE
                .matcher(content)
                .replaceAll(escape -> Matcher.quoteReplacement(unescape(escape)))
            : content,
        ISO_8859_1);
  }

  private static String unescape(MatchResult escape) {
    if (escape.group(1) != null) {
      return String.valueOf(CONTROLS.charAt(CONTROL_NAMES.indexOf(escape.group(1))));
    }
    if (escape.group(2) != null) {
      return Character.toString(Integer.parseInt(escape.group(2), 16));
    }
    if (escape.group(3) != null) {
      return Character.toString(Integer.parseInt(escape.group(3), 8));
    }
    String digits = escape.group(4) != null ? escape.group(4) : escape.group(5);
    int letter = digits == null ? -1 : Integer.parseInt(digits, 16);
    if (!Character.isValidCodePoint(letter) || Character.getType(letter) == Character.SURROGATE) {
      throw new CtlFailure(
          CtlFailure.BAD_INPUT,
          "a quoted text has a backslash that begins no escape; write one as \\\\");
    }
    return ByteString.copyFromUtf8(Character.toString(letter)).toString(ISO_8859_1);
  }
}
