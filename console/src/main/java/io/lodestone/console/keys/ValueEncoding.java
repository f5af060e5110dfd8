package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;

/** How a value is typed into a form. */
public enum ValueEncoding {
  /** UTF-8. A line ends with a line feed alone, whatever the browser sends. */
  TEXT,
  /** As commands print values, with {@code \n} and {@code \xHH}. Real line breaks are ignored. */
  ESCAPED;

  /** The plainer one of the encodings in which {@code value} survives a form. */
  public static ValueEncoding of(ByteString value) {
    boolean plain =
        value.isValidUtf8()
            && value
                .toStringUtf8()
                .codePoints()
                .noneMatch(letter -> KeyText.isHidden(letter) && letter != '\n' && letter != '\t');
    return plain ? TEXT : ESCAPED;
  }

  public String encode(ByteString value) {
    return this == TEXT ? value.toStringUtf8() : KeyText.ofValue(value);
  }

  public ByteString decode(String typed) {
    return this == TEXT
        ? ByteString.copyFromUtf8(typed.replace("\r\n", "\n"))
        : KeyText.parse(typed.replaceAll("[\r\n]", ""));
  }
}
