package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How a value is typed into a form. */
public enum ValueEncoding {
  /** UTF-8. A line ends with a line feed alone, whatever the browser sends. */
  TEXT,
  /** UTF-8. A line ends with a carriage return and a line feed. */
  CRLF,
  /** As commands print values, with {@code \n} and {@code \xHH}. Real line breaks are ignored. */
  ESCAPED;

  private static final Pattern ESCAPE = Pattern.compile("\\\\.");

  /** The plainest encoding in which {@code value} survives a form. */
  public static ValueEncoding of(ByteString value) {
    return Stream.of(TEXT, CRLF).filter(text -> text.keeps(value)).findFirst().orElse(ESCAPED);
  }

  private boolean keeps(ByteString value) {
    String text = encode(value);
    return decode(text).equals(value)
        && text.codePoints()
            .noneMatch(letter -> KeyText.isHidden(letter) && letter != '\n' && letter != '\t');
  }

  /**
   * The text for a form. An escaped line feed is followed by a real one, so that lines stay apart.
   */
  public String encode(ByteString value) {
    return switch (this) {
      case TEXT -> value.toStringUtf8();
      case CRLF -> value.toStringUtf8().replace("\r\n", "\n");
      case ESCAPED ->
          ESCAPE
              .matcher(KeyText.ofValue(value))
              .replaceAll(
                  escape ->
                      Matcher.quoteReplacement(
                          escape.group().equals("\\n") ? "\\n\n" : escape.group()));
    };
  }

  public ByteString decode(String typed) {
    return switch (this) {
      case TEXT -> ByteString.copyFromUtf8(typed.replace("\r\n", "\n"));
      case CRLF -> ByteString.copyFromUtf8(typed.replaceAll("\r?\n", "\r\n"));
      case ESCAPED -> KeyText.parse(typed.replaceAll("[\r\n]", ""));
    };
  }
}
