package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A leaf or branch page of which any part may be garbage. No method trusts a length before it has
 * checked it. Elements are read one at a time. Confined to one thread.
 */
@NullMarked
public final class DamagedPage {
  private static final int SECTOR_BYTES = 512;
  private static final int FREELIST = 0x10;

  /** Fewer zeros at the end of a value are common, as in Kubernetes' objects. */
  private static final int SUSPICIOUS_ZEROS = 8;

  /** Reads bytes of a page and its overflow. The result is shorter if the file ends before. */
  interface Bytes {
    byte[] read(long offset, int length) throws IOException;
  }

  private final Bytes bytes;
  private final int pageSize;
  private final long length;
  private final boolean leaf;
  private final int count;
  private final byte[] table;

  /** Where each element begins, and the last one ends; only as far as the table is consistent. */
  private final List<Long> starts = new ArrayList<>();

  /**
   * An entry of a leaf, or of a branch, whose value is then its child's number.
   *
   * @param overwritten whether a sector of zeros, or another page, lies inside it
   */
  public record Element(ByteString key, ByteString value, boolean overwritten) {}

  private DamagedPage(Bytes bytes, int pageSize, long length, byte[] table) {
    this.bytes = bytes;
    this.pageSize = pageSize;
    this.length = length;
    this.table = table;
    this.leaf = BoltLayout.unsignedShortAt(table, 8) == BoltLayout.LEAF;
    this.count = BoltLayout.unsignedShortAt(table, 10);
    long start = offsetOf(count);
    starts.add(start);
    for (int i = 0; i < count && isConsistent(i, start); i++) {
      start += keyBytes(i) + valueBytes(i);
      starts.add(start);
    }
  }

  /** Returns the page, unless its header is that of no leaf and no branch. */
  static Optional<DamagedPage> of(Bytes bytes, int pageSize) throws IOException {
    byte[] header = bytes.read(0, BoltLayout.HEADER_BYTES + BoltLayout.ELEMENT_BYTES);
    if (!isLeafOrBranch(header, 0)) {
      return Optional.empty();
    }
    long length = (BoltLayout.unsignedIntAt(header, 12) + 1) * pageSize;
    byte[] table = bytes.read(0, offsetOf(BoltLayout.unsignedShortAt(header, 10)));
    return Optional.of(new DamagedPage(bytes, pageSize, length, table));
  }

  /** Returns the leaf that follows the header of an inline bucket. */
  static Optional<DamagedPage> inline(ByteString bucket) {
    byte[] image = bucket.substring(BoltLayout.BUCKET_BYTES).toByteArray();
    if (image.length < BoltLayout.HEADER_BYTES
        || BoltLayout.unsignedShortAt(image, 8) != BoltLayout.LEAF) {
      return Optional.empty();
    }
    Bytes bytes = (at, length) -> Arrays.copyOfRange(image, (int) at, (int) at + length);
    return Optional.of(new DamagedPage(bytes, 0, image.length, image));
  }

  /** Whether a header begins here whose first element points at the end of its table. */
  static boolean isLeafOrBranch(byte[] bytes, int at) {
    if (bytes.length - at < BoltLayout.HEADER_BYTES + BoltLayout.ELEMENT_BYTES) {
      return false;
    }
    int flags = BoltLayout.unsignedShortAt(bytes, at + 8);
    int position = at + BoltLayout.HEADER_BYTES + (flags == BoltLayout.LEAF ? 4 : 0);
    return (flags == BoltLayout.LEAF || flags == BoltLayout.BRANCH)
        && BoltLayout.unsignedIntAt(bytes, position)
            == (long) BoltLayout.unsignedShortAt(bytes, at + 10) * BoltLayout.ELEMENT_BYTES;
  }

  private static int offsetOf(int index) {
    return BoltLayout.HEADER_BYTES + index * BoltLayout.ELEMENT_BYTES;
  }

  private boolean isConsistent(int index, long start) {
    if (offsetOf(index + 1) > table.length) {
      return false;
    }
    long size = keyBytes(index) + valueBytes(index);
    return offsetOf(index) + field(index, leaf ? 4 : 0) == start
        && keyBytes(index) > 0
        && size <= DamagedBoltFile.MAX_ELEMENT_BYTES
        && start + size <= length;
  }

  private long keyBytes(int index) {
    return field(index, leaf ? 8 : 4);
  }

  private long valueBytes(int index) {
    return leaf ? field(index, 12) : 0;
  }

  private long field(int index, int at) {
    return BoltLayout.unsignedIntAt(table, offsetOf(index) + at);
  }

  boolean isLeaf() {
    return leaf;
  }

  /** The number of elements that the header claims. */
  public int count() {
    return count;
  }

  long child(int index) {
    return BoltLayout.longAt(table, offsetOf(index) + 8);
  }

  /** Whether the first element is a bucket, as in the root of a database. */
  public boolean hasBuckets() {
    return leaf && starts.size() > 1 && field(0, 0) == BoltLayout.BUCKET_ELEMENT;
  }

  /** Reads an element; empty if its place is unknown, or the file ends before it does. */
  public Optional<Element> element(int index) throws IOException {
    if (index + 1 >= starts.size()) {
      return Optional.empty();
    }
    long start = starts.get(index);
    int size = (int) (starts.get(index + 1) - start);
    byte[] read = bytes.read(start, size);
    if (read.length < size) {
      return Optional.empty();
    }
    ByteString both = UnsafeByteOperations.unsafeWrap(read);
    int key = (int) keyBytes(index);
    return Optional.of(
        new Element(both.substring(0, key), both.substring(key), isOverwritten(read, start)));
  }

  private boolean isOverwritten(byte[] element, long start) {
    if (pageSize == 0) {
      return false;
    }
    int first = (int) Math.floorMod(-start, (long) SECTOR_BYTES);
    for (int at = first; at + SUSPICIOUS_ZEROS <= element.length; at += SECTOR_BYTES) {
      if (isZero(element, at, Math.min(element.length, at + SECTOR_BYTES))
          || ((start + at) % pageSize == 0 && isAnyPage(element, at))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isAnyPage(byte[] bytes, int at) {
    return isLeafOrBranch(bytes, at)
        || BoltMeta.isValidAt(bytes, at + BoltLayout.HEADER_BYTES)
        || (at + BoltLayout.HEADER_BYTES <= bytes.length
            && BoltLayout.longAt(bytes, at) >>> Integer.SIZE == 0
            && BoltLayout.unsignedShortAt(bytes, at + 8) == FREELIST);
  }

  /** Whether only zeros follow the last element, as bbolt writes it. */
  public boolean endsCleanly() throws IOException {
    if (starts.size() <= count) {
      return false;
    }
    long end = starts.get(count);
    byte[] rest = bytes.read(end, pageSize == 0 ? 0 : (int) Math.floorMod(-end, (long) pageSize));
    return isZero(rest, 0, rest.length);
  }

  private static boolean isZero(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
