package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Comparator;

/**
 * A range of keys in storage: {@code [from, to)}. If {@code to} is empty, the range has no upper
 * bound. Immutable.
 */
public record KeyBounds(ByteString from, ByteString to) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** The range of a request whose end is not empty; see {@link io.lodestone.api.KeyRange}. */
  public static KeyBounds of(ByteString key, ByteString rangeEnd) {
    return new KeyBounds(key, rangeEnd.equals(ZERO) ? ByteString.EMPTY : rangeEnd);
  }

  /** The least key that is greater: a copy, since a key may be a slice of a long row. */
  public static ByteString successor(ByteString key) {
    return ByteString.copyFrom(Arrays.copyOf(key.toByteArray(), key.size() + 1));
  }

  public boolean isEmpty() {
    return !to.isEmpty() && ORDER.compare(from, to) >= 0;
  }
}
