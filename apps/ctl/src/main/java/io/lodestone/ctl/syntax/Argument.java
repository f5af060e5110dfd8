package io.lodestone.ctl.syntax;

import com.google.protobuf.ByteString;

/**
 * One word of a command line. Immutable.
 *
 * @param literal whether the word is no flag even if it begins with a dash, since it was quoted in
 *     the shell
 */
public record Argument(ByteString bytes, boolean literal) {
  public static Argument of(ByteString bytes) {
    return new Argument(bytes, false);
  }

  public static Argument of(String text) {
    return of(ByteString.copyFromUtf8(text));
  }

  public String text() {
    return bytes.toStringUtf8();
  }

  /** Whether this is a flag, several short flags, or the {@code --} that ends the flags. */
  public boolean isDashed() {
    return !literal && bytes.size() > 1 && bytes.byteAt(0) == '-';
  }
}
