package io.lodestone.etcdfile.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a large leaf page entry by entry, so that the page is never in memory as a whole. Such
 * pages exist since bbolt keeps up to four entries in one page, however large they are. Immutable.
 */
final class LargeLeaf {
  private final RawFile file;
  private final long offset;
  private final long length;
  private final byte[] elements;

  /**
   * @param offset where the page begins in the file
   * @param length its bytes with its overflow, at least {@link PageReader#MAX_WHOLE_BYTES}, which
   *     hold as many elements as a page can count
   */
  LargeLeaf(RawFile file, long offset, long length) throws IOException {
    this.file = file;
    this.offset = offset;
    this.length = length;
    int count = BoltLayout.unsignedShortAt(file.read(offset, BoltLayout.HEADER_BYTES), 10);
    this.elements = file.read(offset, elementAt(count));
  }

  /** The page with all of its keys, and with empty values. */
  BoltPage keys() throws IOException {
    int count = BoltLayout.unsignedShortAt(elements, 10);
    return new BoltPage(file.toString(), offset, image(0, count, false), this);
  }

  /** A page of one entry, with its value. */
  BoltPage entry(int index) throws IOException {
    return new BoltPage(file.toString(), offset, image(index, index + 1, true), null);
  }

  /** A page of the entries from {@code first} to before {@code end}. */
  private byte[] image(int first, int end, boolean withValues) throws IOException {
    byte[] image = new byte[imageBytes(first, end, withValues)];
    System.arraycopy(elements, 0, image, 0, BoltLayout.HEADER_BYTES);
    BoltLayout.putShort(image, 10, end - first);
    int data = elementAt(end - first);
    for (int i = first; i < end; i++) {
      int element = elementAt(i - first);
      System.arraycopy(elements, elementAt(i), image, element, BoltLayout.ELEMENT_BYTES);
      BoltLayout.putInt(image, element + 4, data - element);
      if (!withValues) {
        BoltLayout.putInt(image, element + 12, 0);
      }
      int bytes = (int) entryBytes(i, withValues);
      file.fill(ByteBuffer.wrap(image, data, bytes), offset + dataAt(i));
      data += bytes;
    }
    return image;
  }

  /** The size of that page in bytes. Checks that each entry lies within the original page. */
  private int imageBytes(int first, int end, boolean withValues) {
    long bytes = elementAt(end - first);
    for (int i = first; i < end; i++) {
      if (dataAt(i) < elements.length || dataAt(i) + entryBytes(i, true) > length) {
        throw BoltPage.corrupt(
            file.toString(), offset, "element " + i + " points outside the page");
      }
      bytes += entryBytes(i, withValues);
    }
    if (bytes > PageReader.MAX_ENTRY_BYTES) {
      throw BoltPage.corrupt(
          file.toString(),
          offset,
          "holds an entry of " + bytes + " bytes; the limit is " + PageReader.MAX_ENTRY_BYTES);
    }
    return (int) bytes;
  }

  private long entryBytes(int index, boolean withValue) {
    long key = BoltLayout.unsignedIntAt(elements, elementAt(index) + 8);
    return withValue ? key + BoltLayout.unsignedIntAt(elements, elementAt(index) + 12) : key;
  }

  /** Where the key of an entry begins, counted from the start of the page. */
  private long dataAt(int index) {
    return elementAt(index) + BoltLayout.unsignedIntAt(elements, elementAt(index) + 4);
  }

  private static int elementAt(int index) {
    return BoltLayout.HEADER_BYTES + index * BoltLayout.ELEMENT_BYTES;
  }
}
