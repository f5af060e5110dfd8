package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import org.apache.commons.codec.digest.MurmurHash3;

/**
 * The hash by which a key is looked up in a key index: the first 64 bits of MurmurHash3_x64_128
 * with seed 0. Its top bits choose a slice of the index. Its two halves give the key's bit
 * positions in the Bloom filters of that slice. Immutable.
 *
 * @param bits the hash, as MurmurHash3 gives it
 */
public record KeyHash(long bits) {
  /** The number of slices into which the filters of an index are cut. */
  static final int SLICES = 64;

  static final int PROBES = 8;
  private static final int SLICE_SHIFT = 58;

  public static KeyHash of(ByteString key) {
    return of(key.toByteArray());
  }

  public static KeyHash of(byte[] key) {
    return new KeyHash(MurmurHash3.hash128x64(key)[0]);
  }

  /** The slice that has this key's bits, in [0, {@link #SLICES}). */
  public int slice() {
    return slice(bits);
  }

  static int slice(long bits) {
    return (int) (bits >>> SLICE_SHIFT);
  }

  /** The position of a key's bit number {@code probe} in a filter of {@code filterBits} bits. */
  static int place(long bits, int probe, int filterBits) {
    int low = (int) bits;
    int high = (int) (bits >>> Integer.SIZE);
    return Integer.remainderUnsigned(low + probe * high, filterBits);
  }
}
