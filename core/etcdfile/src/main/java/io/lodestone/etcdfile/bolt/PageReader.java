package io.lodestone.etcdfile.bolt;

import io.lodestone.api.CorruptDataException;
import java.io.IOException;

/**
 * Reads the pages of a bbolt file by their numbers. Consecutive leaves are read together, in
 * buffers of growing size. After a jump, the buffer is small again. Each buffer is a new array, so
 * slices of it stay valid. Memory: one buffer, or one page of up to a MiB.
 *
 * <p>Confined to one cursor.
 */
final class PageReader {
  /**
   * The largest accepted entry. Those of etcd are far smaller, so a larger one is damage, and must
   * not be allocated.
   */
  static final int MAX_ENTRY_BYTES = 64 << 20;

  /** Larger leaves are read entry by entry; a larger branch is damage. */
  static final int MAX_WHOLE_BYTES = 1 << 20;

  private static final int SMALLEST_WINDOW = 16 << 10;
  private static final int LARGEST_WINDOW = 256 << 10;

  /** Leaves separated by no more than this, say by a branch page, still count as a sequence. */
  private static final int SEQUENCE_GAP = 64 << 10;

  private final RawFile file;
  private final BoltMeta meta;
  private final long end;
  private byte[] window = {};
  private long windowStart;
  private int windowSize = SMALLEST_WINDOW;
  private long sequenceEnd = -1;

  /** {@code meta} has been checked: its pages lie within the file. */
  PageReader(RawFile file, BoltMeta meta) {
    this.file = file;
    this.meta = meta;
    this.end = meta.pages() * meta.pageSize();
  }

  /** Reads a page that is expected to be a leaf, through the read window. */
  BoltPage leaf(long id) throws IOException {
    long offset = offset(id);
    if (!inWindow(offset, meta.pageSize())) {
      moveWindow(offset);
    }
    int at = (int) (offset - windowStart);
    long length = checkedLength(window, at, id);
    sequenceEnd = offset + length;
    return inWindow(offset, length)
        ? new BoltPage(file.toString(), offset, window, at, (int) length)
        : beyond(offset, length);
  }

  /** Reads a page that is expected to be a branch, without the read window. */
  BoltPage branch(long id) throws IOException {
    long offset = offset(id);
    byte[] bytes = file.read(offset, meta.pageSize());
    long length = checkedLength(bytes, 0, id);
    return length == bytes.length
        ? new BoltPage(file.toString(), offset, bytes, null)
        : beyond(offset, length);
  }

  /** Reads a page that has more overflow than was read. */
  private BoltPage beyond(long offset, long length) throws IOException {
    return isTooLarge(length)
        ? new LargeLeaf(file, offset, length).keys()
        : new BoltPage(file.toString(), offset, file.read(offset, (int) length), null);
  }

  private boolean isTooLarge(long length) {
    return length > Math.max(MAX_WHOLE_BYTES, meta.pageSize());
  }

  private boolean inWindow(long offset, long length) {
    return offset >= windowStart && offset + length <= windowStart + window.length;
  }

  private void moveWindow(long offset) throws IOException {
    boolean sequential = offset >= sequenceEnd && offset <= sequenceEnd + SEQUENCE_GAP;
    windowSize =
        sequential && sequenceEnd >= 0 ? Math.min(windowSize * 2, LARGEST_WINDOW) : SMALLEST_WINDOW;
    int length = (int) Math.min(Math.max(windowSize, meta.pageSize()), end - offset);
    window = file.read(offset, length);
    windowStart = offset;
  }

  private long offset(long id) {
    if (id < BoltLayout.FIRST_DATA_PAGE || id >= meta.pages()) {
      throw new CorruptDataException(
          file + " refers to page " + Long.toUnsignedString(id) + " of " + meta.pages(),
          "the database is damaged; use another copy or another member's");
    }
    return id * meta.pageSize();
  }

  /** The size of a page with overflow. Checks that its header is that of page {@code id}. */
  private long checkedLength(byte[] bytes, int at, long id) {
    long found = BoltLayout.longAt(bytes, at);
    if (found != id) {
      throw corrupt(id, "claims to be page " + Long.toUnsignedString(found));
    }
    long overflow = BoltLayout.unsignedIntAt(bytes, at + 12);
    long length = (overflow + 1) * meta.pageSize();
    if (overflow >= meta.pages() - id) {
      throw corrupt(id, "claims " + overflow + " overflow pages, beyond the end of the database");
    }
    if (isTooLarge(length) && BoltLayout.unsignedShortAt(bytes, at + 8) != BoltLayout.LEAF) {
      throw corrupt(id, "claims " + length + " bytes; no branch has more than " + MAX_WHOLE_BYTES);
    }
    return length;
  }

  private CorruptDataException corrupt(long id, String what) {
    return new CorruptDataException(
        file + ": page " + id + " at byte offset " + id * meta.pageSize() + " " + what,
        "the database is damaged; use another copy or another member's");
  }
}
