package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;

/** Makes the names under which keys and their prefixes are counted and shown. Stateless. */
final class KeyNames {
  /** A key may have more than a MiB, and many names are kept in memory. */
  private static final int MAX_BYTES = 1 << 10;

  private KeyNames() {}

  /** The length of the key up to and including its last slash; 0 if it has none. */
  static int prefixLength(ByteString key) {
    int length = key.size();
    while (length > 0 && key.byteAt(length - 1) != '/') {
      length--;
    }
    return length;
  }

  /** A copy of the first {@code length} bytes, 1 KiB at most, which does not retain the key. */
  static ByteString head(ByteString key, int length) {
    return ByteString.copyFrom(key.substring(0, Math.min(length, MAX_BYTES)).toByteArray());
  }

  /** The subject of a finding about a prefix. */
  static String describePrefix(ByteString prefix) {
    return "prefix " + (prefix.isEmpty() ? "without a slash" : KeyText.of(prefix));
  }
}
