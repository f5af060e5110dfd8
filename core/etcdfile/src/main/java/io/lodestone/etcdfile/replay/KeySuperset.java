package io.lodestone.etcdfile.replay;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.auth.KeyRanges;
import java.util.BitSet;

/**
 * A set of keys that may contain others as well. Of a single key, only one bit of a hash is kept:
 * with 100,000 of them, 0.6 % of all other keys seem to be in the set. Ranges are exact. Confined
 * to one thread.
 */
final class KeySuperset {
  private static final int BITS = 24;

  private final BitSet singles = new BitSet();
  private final KeyRanges ranges = new KeyRanges();

  void add(KeyRange range) {
    if (range.isSingle()) {
      add(range.start());
    } else {
      ranges.add(range);
    }
  }

  void add(ByteString key) {
    singles.set(bit(key));
  }

  boolean contains(ByteString key) {
    return singles.get(bit(key)) || ranges.contains(key);
  }

  /** The highest bits of Fibonacci hashing, which spreads the keys' similar hashes. */
  private static int bit(ByteString key) {
    return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - BITS);
  }
}
