package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.CorruptDataException;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads a leaf or branch page, with its overflow, from a buffer that does not change any more.
 * Checks every access against the bounds of the page before it is made. Immutable.
 *
 * <p>Positions that this class returns are indexes into the buffer.
 */
final class BoltPage {
  private final String file;
  private final long fileOffset;
  private final byte[] bytes;
  private final int start;
  private final int length;
  private final int flags;
  private final int count;
  private final LargeLeaf values;

  /**
   * @param fileOffset where the page begins in the file, for messages
   * @param start where it begins in {@code bytes}
   * @param length its bytes including header and overflow, at least a header's
   */
  BoltPage(String file, long fileOffset, byte[] bytes, int start, int length) {
    this(file, fileOffset, bytes, start, length, null);
  }

  /** {@code values} reads the values if they are not in {@code bytes}; otherwise it is null. */
  BoltPage(String file, long fileOffset, byte[] bytes, LargeLeaf values) {
    this(file, fileOffset, bytes, 0, bytes.length, values);
  }

  private BoltPage(
      String file, long fileOffset, byte[] bytes, int start, int length, LargeLeaf values) {
    this.file = file;
    this.fileOffset = fileOffset;
    this.bytes = bytes;
    this.start = start;
    this.length = length;
    this.values = values;
    this.flags = BoltLayout.unsignedShortAt(bytes, start + 8);
    this.count = BoltLayout.unsignedShortAt(bytes, start + 10);
    if (flags != BoltLayout.LEAF && flags != BoltLayout.BRANCH) {
      throw corrupt("has flags 0x" + Integer.toHexString(flags) + ", neither leaf nor branch");
    }
    if (BoltLayout.HEADER_BYTES + (long) count * BoltLayout.ELEMENT_BYTES > length) {
      throw corrupt("counts " + count + " elements, more than fit into " + length + " bytes");
    }
  }

  boolean isLeaf() {
    return flags == BoltLayout.LEAF;
  }

  int count() {
    return count;
  }

  byte[] bytes() {
    return bytes;
  }

  long child(int index) {
    return BoltLayout.longAt(bytes, element(index) + 8);
  }

  boolean isBucket(int index) {
    return (BoltLayout.intAt(bytes, element(index)) & BoltLayout.BUCKET_ELEMENT) != 0;
  }

  int keyStart(int index) {
    int element = element(index);
    int posField = isLeaf() ? element + 4 : element;
    long key = element + BoltLayout.unsignedIntAt(bytes, posField);
    long end = key + BoltLayout.unsignedIntAt(bytes, posField + 4);
    if (isLeaf()) {
      end += BoltLayout.unsignedIntAt(bytes, posField + 8);
    }
    if (key < element(count) || end > (long) start + length) {
      throw corrupt("element " + index + " points outside the page");
    }
    return (int) key;
  }

  /**
   * The end of a key, at which the value of a leaf begins. {@link #keyStart} has to be called
   * first, since it checks the bounds.
   */
  int keyEnd(int index, int keyStart) {
    return keyStart + BoltLayout.intAt(bytes, element(index) + (isLeaf() ? 8 : 4));
  }

  /** The end of a value, in the page that {@link #withValue} returns. */
  int valueEnd(int index, int keyEnd) {
    return keyEnd + BoltLayout.intAt(bytes, element(index) + 12);
  }

  /** This page, or a page with that entry alone if the values are read one at a time. */
  BoltPage withValue(int index) throws IOException {
    return values == null ? this : values.entry(index);
  }

  ByteString slice(int from, int to) {
    return UnsafeByteOperations.unsafeWrap(bytes, from, to - from);
  }

  /** The last element whose key is not above {@code key}; 0 if there is none. */
  int floor(byte[] key) {
    int low = 0;
    int high = count - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (compareKey(middle, key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** The first element whose key is not below {@code key}; {@link #count} if there is none. */
  int ceiling(byte[] key) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compareKey(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int compareKey(int index, byte[] key) {
    int from = keyStart(index);
    return Arrays.compareUnsigned(bytes, from, keyEnd(index, from), key, 0, key.length);
  }

  /** The page image after the 16 bytes of an inline bucket's value. */
  BoltPage inlinePage(int valueStart, int valueEnd) {
    int from = valueStart + BoltLayout.BUCKET_BYTES;
    if (valueEnd - from < BoltLayout.HEADER_BYTES) {
      throw corrupt("holds an inline bucket of only " + (valueEnd - valueStart) + " bytes");
    }
    return new BoltPage(file, fileOffset + (from - start), bytes, from, valueEnd - from);
  }

  CorruptDataException corrupt(String what) {
    return corrupt(file, fileOffset, what);
  }

  static CorruptDataException corrupt(String file, long fileOffset, String what) {
    return new CorruptDataException(
        file + ": the page at byte offset " + fileOffset + " " + what,
        "the database is damaged; use another copy or another member's");
  }

  private int element(int index) {
    return start + BoltLayout.HEADER_BYTES + index * BoltLayout.ELEMENT_BYTES;
  }
}
