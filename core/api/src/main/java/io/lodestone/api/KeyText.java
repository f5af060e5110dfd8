package io.lodestone.api;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Converts users' keys and values into one line of text, and back. They get into tables, messages
 * and logs only in this form. Ordinary text stays as it is. Characters that a terminal would obey,
 * or that nobody would see, become {@code \n}, {@code \t}, {@code \r}, {@code \xHH} for a byte or
 * <code>&#92;uHHHH</code> for a letter. A backslash becomes two. Stateless.
 */
public final class KeyText {
  private static final int LAST_OF_BMP = 0xffff;

  /** Binary values have megabytes, and would otherwise cost several objects for each byte. */
  private static final String[] TEXT_OF_BYTE =
      IntStream.range(0, 256).mapToObj(KeyText::ofByte).toArray(String[]::new);

  private KeyText() {}

  /**
   * Converts a key. {@link #parse} returns the same key again, also if somebody has pasted the
   * text: a space of any width at an end and a dash at the beginning are escaped.
   */
  public static String of(ByteString key) {
    String text = ofValue(key);
    if (text.startsWith("-") || (!text.isEmpty() && Character.isSpaceChar(text.charAt(0)))) {
      text = escape(text.charAt(0)) + text.substring(1);
    }
    int last = text.length() - 1;
    return last >= 0 && Character.isSpaceChar(text.charAt(last))
        ? text.substring(0, last) + escape(text.charAt(last))
        : text;
  }

  /** Converts a value. Blanks and dashes at its ends are not escaped. */
  public static String ofValue(ByteString value) {
    return value.isValidUtf8() ? escaped(value.toStringUtf8(), true) : ofBytes(value);
  }

  /** Every byte as {@code \xHH}, as {@code etcdctl --hex} shows it. */
  public static String hex(ByteString bytes) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < bytes.size(); i++) {
      text.append(hex(bytes.byteAt(i) & 0xff));
    }
    return text.toString();
  }

  /**
   * Escapes hidden characters in a text that may have come from users, such as a name. Backslashes
   * stay as they are.
   */
  public static String visible(String text) {
    return escaped(text, false);
  }

  /**
   * Converts a typed text into bytes, with the escapes described above.
   *
   * @throws LodestoneException for a backslash that begins none of them
   */
  public static ByteString parse(String typed) {
    ByteString.Output bytes = ByteString.newOutput();
    int at = 0;
    while (at < typed.length()) {
      int backslash = typed.indexOf('\\', at);
      int end = backslash < 0 ? typed.length() : backslash;
      write(typed.substring(at, end), bytes);
      at = backslash < 0 ? end : unescape(typed, backslash, bytes);
    }
    return bytes.toByteString();
  }

  /** Decodes one escape; returns the position after it. */
  private static int unescape(String typed, int backslash, ByteString.Output bytes) {
    char kind = backslash + 1 < typed.length() ? typed.charAt(backslash + 1) : ' ';
    int digits =
        switch (kind) {
          case 'x' -> 2;
          case 'u' -> 4;
          case 'U' -> 8;
          default -> 0;
        };
    int end = backslash + 2 + digits;
    if (digits > 0 && end <= typed.length()) {
      String number = typed.substring(backslash + 2, end);
      if (number.matches("[0-9a-fA-F]+") && writeCode(kind, number, bytes)) {
        return end;
      }
    }
    int plain = "ntr\\".indexOf(kind);
    if (plain < 0) {
      throw new LodestoneException(
          "'" + typed + "' has a backslash that does not start \\\\ or \\xHH",
          "write a backslash as \\\\, and a byte as \\x and two hex digits");
    }
    bytes.write("\n\t\r\\".charAt(plain));
    return end;
  }

  private static boolean writeCode(char kind, String number, ByteString.Output bytes) {
    int code = Integer.parseUnsignedInt(number, 16);
    if (kind == 'x') {
      bytes.write(code);
      return true;
    }
    boolean letter =
        Character.isValidCodePoint(code) && Character.getType(code) != Character.SURROGATE;
    if (letter) {
      write(Character.toString(code), bytes);
    }
    return letter;
  }

  private static void write(String text, ByteString.Output bytes) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    bytes.write(encoded, 0, encoded.length);
  }

  private static String escaped(String text, boolean backslashes) {
    StringBuilder shown = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            letter -> {
              if (isHidden(letter) || (backslashes && letter == '\\')) {
                shown.append(escape(letter));
              } else {
                shown.appendCodePoint(letter);
              }
            });
    return shown.toString();
  }

  /**
   * Whether terminals obey this character, or it changes the order or the lines of the text around
   * it.
   */
  public static boolean isHidden(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          true;
      // These two join letters of Persian and of Indian scripts, and emoji.
      case Character.FORMAT -> letter != 0x200c && letter != 0x200d;
      default -> false;
    };
  }

  private static String ofBytes(ByteString bytes) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < bytes.size(); i++) {
      shown.append(TEXT_OF_BYTE[bytes.byteAt(i) & 0xff]);
    }
    return shown.toString();
  }

  private static String ofByte(int letter) {
    boolean plain = letter >= ' ' && letter < 0x7f && letter != '\\';
    return plain ? Character.toString(letter) : escape(letter, 'x');
  }

  private static String escape(int letter) {
    return escape(letter, letter < 0x80 ? 'x' : letter <= LAST_OF_BMP ? 'u' : 'U');
  }

  private static String escape(int letter, char kind) {
    return switch (letter) {
      case '\n' -> "\\n";
      case '\t' -> "\\t";
      case '\r' -> "\\r";
      case '\\' -> "\\\\";
      default ->
          switch (kind) {
            case 'x' -> hex(letter);
            case 'u' -> String.format(Locale.ROOT, "\\u%04x", letter);
            default -> String.format(Locale.ROOT, "\\U%08x", letter);
          };
    };
  }

  private static String hex(int letter) {
    return "\\x" + HexFormat.of().toHexDigits((byte) letter);
  }
}
