package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the elements of one leaf or branch page until they are written. Holds references to the
 * keys and values of the page, no copies. Only the page header and the element headers, which come
 * before the keys and values in a page, are built in a buffer. Confined to one thread.
 */
final class PageBuilder {
  private static final int MAX_COUNT = 0xffff;

  private final int flags;
  private final List<ByteString> keys = new ArrayList<>();
  private final List<ByteString> values = new ArrayList<>();
  private final List<Long> children = new ArrayList<>();
  private byte[] head = new byte[BoltLayout.HEADER_BYTES + 8 * BoltLayout.ELEMENT_BYTES];
  private long bodyBytes;
  private boolean hasBuckets;

  private PageBuilder(int flags) {
    this.flags = flags;
  }

  static PageBuilder leaf() {
    return new PageBuilder(BoltLayout.LEAF);
  }

  static PageBuilder leafOfBuckets() {
    PageBuilder page = leaf();
    page.hasBuckets = true;
    return page;
  }

  static PageBuilder branch() {
    return new PageBuilder(BoltLayout.BRANCH);
  }

  void addEntry(ByteString key, ByteString value) {
    keys.add(key);
    values.add(value);
    bodyBytes += (long) BoltLayout.ELEMENT_BYTES + key.size() + value.size();
  }

  void addChild(ByteString firstKey, long page) {
    keys.add(firstKey);
    children.add(page);
    bodyBytes += (long) BoltLayout.ELEMENT_BYTES + firstKey.size();
  }

  int count() {
    return keys.size();
  }

  ByteString firstKey() {
    return keys.get(0);
  }

  /** The size in bytes, with the page header. */
  long sizeBytes() {
    return BoltLayout.HEADER_BYTES + bodyBytes;
  }

  /** Whether an element with {@code bytes} of key and value fits without passing {@code limit}. */
  boolean fits(long bytes, long limit) {
    return sizeBytes() + BoltLayout.ELEMENT_BYTES + bytes <= limit && count() < MAX_COUNT;
  }

  /** Moves the last child to {@code next}, so that it begins the next branch page. */
  void moveLastChildTo(PageBuilder next) {
    int last = keys.size() - 1;
    next.addChild(keys.get(last), children.get(last));
    bodyBytes -= BoltLayout.ELEMENT_BYTES + keys.get(last).size();
    keys.remove(last);
    children.remove(last);
  }

  /** Writes the page without padding. */
  void writeTo(PageOutput out, long id, long overflow) throws IOException {
    int data = BoltLayout.HEADER_BYTES + keys.size() * BoltLayout.ELEMENT_BYTES;
    if (head.length < data) {
      head = new byte[Math.max(data, 2 * head.length)];
    }
    BoltLayout.putLong(head, 0, id);
    BoltLayout.putShort(head, 8, flags);
    BoltLayout.putShort(head, 10, keys.size());
    BoltLayout.putInt(head, 12, (int) overflow);
    putElements(data);
    out.put(head, data);
    for (int i = 0; i < keys.size(); i++) {
      out.put(keys.get(i));
      if (flags == BoltLayout.LEAF) {
        out.put(values.get(i));
      }
    }
  }

  /**
   * Builds the element headers, which point to the keys and values. These begin at byte {@code
   * dataStart} of the page.
   */
  private void putElements(int dataStart) {
    int data = dataStart;
    int element = BoltLayout.HEADER_BYTES;
    for (int i = 0; i < keys.size(); i++) {
      data +=
          flags == BoltLayout.LEAF
              ? putEntry(element, data - element, i)
              : putChild(element, data - element, i);
      element += BoltLayout.ELEMENT_BYTES;
    }
  }

  /**
   * Builds an element header; returns the size of the element's key and value, as {@link #putChild}
   * does.
   */
  private int putEntry(int at, int pos, int index) {
    int keyBytes = keys.get(index).size();
    int valueBytes = values.get(index).size();
    BoltLayout.putInt(head, at, hasBuckets ? BoltLayout.BUCKET_ELEMENT : 0);
    BoltLayout.putInt(head, at + 4, pos);
    BoltLayout.putInt(head, at + 8, keyBytes);
    BoltLayout.putInt(head, at + 12, valueBytes);
    return keyBytes + valueBytes;
  }

  private int putChild(int at, int pos, int index) {
    int keyBytes = keys.get(index).size();
    BoltLayout.putInt(head, at, pos);
    BoltLayout.putInt(head, at + 4, keyBytes);
    BoltLayout.putLong(head, at + 8, children.get(index));
    return keyBytes;
  }

  /** The page as bytes, with number 0 and no overflow: as an inline bucket contains it. */
  ByteString image() throws IOException {
    ByteBuffer image = ByteBuffer.allocate((int) sizeBytes());
    PageOutput out =
        new PageOutput(
            (bytes, position) -> image.put(bytes), 0, ByteBuffer.allocate(image.limit()));
    writeTo(out, 0, 0);
    out.flush();
    return ByteString.copyFrom(image.flip());
  }

  void clear() {
    keys.clear();
    values.clear();
    children.clear();
    bodyBytes = 0;
  }
}
