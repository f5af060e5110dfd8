package io.lodestone.ports.http;

import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a stream of bytes into JSON objects. The objects follow each other directly, or with white
 * space between them. Only brackets and strings are examined, not the content of the objects.
 * Confined to one thread.
 */
final class JsonValues {
  private final int maxBytes;
  private ByteArrayOutputStream value = new ByteArrayOutputStream();
  private int depth;
  private boolean inString;
  private boolean escaped;

  /** An object of more than {@code maxBytes} is refused. */
  JsonValues(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Takes all of {@code bytes} and returns the objects that end in it. */
  List<String> feed(ByteBuf bytes) throws TooLargeException {
    List<String> complete = new ArrayList<>();
    while (bytes.isReadable()) {
      byte b = bytes.readByte();
      if (value.size() == 0 && Character.isWhitespace(b)) {
        continue;
      }
      if (value.size() >= maxBytes) {
        throw new TooLargeException();
      }
      value.write(b);
      if (endsValue(b)) {
        complete.add(value.toString(StandardCharsets.UTF_8));
        reset();
      }
    }
    return complete;
  }

  /** Discards an object that has begun and not ended, and releases its memory. */
  void reset() {
    value = new ByteArrayOutputStream();
  }

  /** True if an object has begun and not ended. */
  boolean isInside() {
    return value.size() > 0;
  }

  /** The text of an object that has begun and not ended. */
  String rest() {
    return value.toString(StandardCharsets.UTF_8);
  }

  private boolean endsValue(byte b) {
    if (inString) {
      inString = escaped || b != '"';
      escaped = !escaped && b == '\\';
      return false;
    }
    switch (b) {
      case '"' -> inString = true;
      case '{', '[' -> depth++;
      case '}', ']' -> depth--;
      default -> {
        // This byte is part of a number or a word, or between values.
      }
    }
    return depth <= 0 && (b == '}' || b == ']');
  }

  /** A request has more bytes than the server takes. */
  static final class TooLargeException extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
