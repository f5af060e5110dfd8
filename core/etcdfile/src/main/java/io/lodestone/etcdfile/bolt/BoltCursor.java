package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.Checksum;

/**
 * Walks the entries of one bucket in key order.
 *
 * <p>The keys must be strictly ascending. If they are not, the walk ends with a {@link
 * CorruptDataException}. It also does if pages refer to each other in a circle. Such a circle is
 * always noticed, since no path may be longer than {@value #MAX_DEPTH} pages, and no leaf but a
 * root may be empty. Holds the branch pages of one path and one buffer of leaf pages. Confined to
 * one thread; invalid once its file is closed.
 *
 * <p>Returned slices share the read buffer (up to a MiB, or a single larger entry). Copy what is
 * kept for long.
 */
public final class BoltCursor {
  static final int MAX_DEPTH = 32;

  private static final byte[] BEFORE_ALL = {};

  private final PageReader pages;
  private final BoltPage inlineRoot;
  private final long rootPage;

  private final BoltPage[] path = new BoltPage[MAX_DEPTH];
  private final int[] pathIndex = new int[MAX_DEPTH];
  private int depth;
  private int leafDepth = -1;

  private BoltPage leaf;
  private int index;

  /** The page with the current entry: the leaf, or the part of a large leaf that was read. */
  private BoltPage entry;

  private int keyStart;
  private int keyEnd;
  private int valueEnd;
  private byte[] previousKey;
  private int previousStart;
  private int previousEnd;

  /** {@code inlineRoot} is null if the bucket has a root page of its own. */
  BoltCursor(PageReader pages, long rootPage, BoltPage inlineRoot) {
    this.pages = pages;
    this.rootPage = rootPage;
    this.inlineRoot = inlineRoot;
  }

  /** Places the cursor so that {@link #next} finds the first key that is not below {@code key}. */
  public void seek(ByteString key) throws IOException {
    descendFromRoot(key.toByteArray());
  }

  /** Moves to the last entry; false if the bucket is empty. */
  public boolean last() throws IOException {
    depth = 0;
    previousKey = null;
    BoltPage page = inlineRoot != null ? inlineRoot : load(rootPage);
    while (!page.isLeaf()) {
      page = load(push(page, page.count() - 1));
    }
    enter(page);
    index = page.count() - 1;
    if (page.count() > 0) {
      locate();
    }
    return page.count() > 0;
  }

  /** Moves to the next entry; false after the last one. */
  public boolean next() throws IOException {
    if (leaf == null) {
      descendFromRoot(BEFORE_ALL);
    }
    index++;
    while (index >= leaf.count()) {
      if (!nextLeaf()) {
        index = leaf.count();
        return false;
      }
      index++;
    }
    locate();
    return true;
  }

  /** The current key, as a slice. */
  public ByteString key() {
    return entry.slice(keyStart, keyEnd);
  }

  /** The current value, as a slice. */
  public ByteString value() {
    return entry.slice(keyEnd, valueEnd);
  }

  /** Whether the entry is a bucket and not a value. */
  public boolean isBucket() {
    return leaf.isBucket(index);
  }

  public int keySize() {
    return keyEnd - keyStart;
  }

  public byte keyByteAt(int position) {
    return entry.bytes()[keyStart + checked(position, 1)];
  }

  /** Eight bytes of the key as a big endian number. */
  public long keyLongAt(int position) {
    return Long.reverseBytes(
        BoltLayout.longAt(entry.bytes(), keyStart + checked(position, Long.BYTES)));
  }

  /** Updates the checksum with the current key, then with its value. */
  public void updateChecksum(Checksum checksum) {
    checksum.update(entry.bytes(), keyStart, valueEnd - keyStart);
  }

  /** A failure that names the current page. */
  public CorruptDataException corrupt(String what) {
    return leaf.corrupt(what);
  }

  /**
   * Opens the bucket in the current entry. Its root is a page of its own, or a leaf inside the
   * entry.
   */
  BoltBucket bucketAt(Opener<Long> atPage, Opener<BoltPage> inline) {
    if (valueEnd - keyEnd < BoltLayout.BUCKET_BYTES) {
      throw leaf.corrupt("holds a bucket of " + (valueEnd - keyEnd) + " bytes; the minimum is 16");
    }
    long root = BoltLayout.longAt(entry.bytes(), keyEnd);
    long sequence = BoltLayout.longAt(entry.bytes(), keyEnd + Long.BYTES);
    return root == 0
        ? inline.open(entry.inlinePage(keyEnd, valueEnd), sequence)
        : atPage.open(root, sequence);
  }

  private int checked(int position, int length) {
    if (position < 0 || position + length > keySize()) {
      throw leaf.corrupt("has a key of " + keySize() + " bytes where more were expected");
    }
    return position;
  }

  private void locate() throws IOException {
    entry = leaf;
    keyStart = leaf.keyStart(index);
    keyEnd = leaf.keyEnd(index, keyStart);
    requireAscending();
    entry = leaf.withValue(index);
    int at = index;
    if (entry != leaf) {
      at = 0;
      keyStart = entry.keyStart(at);
      keyEnd = entry.keyEnd(at, keyStart);
    }
    valueEnd = entry.valueEnd(at, keyEnd);
  }

  private void requireAscending() {
    byte[] bytes = leaf.bytes();
    if (previousKey != null
        && Arrays.compareUnsigned(previousKey, previousStart, previousEnd, bytes, keyStart, keyEnd)
            >= 0) {
      throw leaf.corrupt("has keys out of order at element " + index);
    }
    previousKey = bytes;
    previousStart = keyStart;
    previousEnd = keyEnd;
  }

  private void descendFromRoot(byte[] target) throws IOException {
    depth = 0;
    previousKey = null;
    descend(inlineRoot != null ? inlineRoot : load(rootPage), target);
  }

  private boolean nextLeaf() throws IOException {
    while (depth > 0) {
      int next = ++pathIndex[depth - 1];
      if (next < path[depth - 1].count()) {
        descend(load(path[depth - 1].child(next)), BEFORE_ALL);
        return true;
      }
      depth--;
    }
    return false;
  }

  /** Descends to the leaf where {@code target} belongs, and positions right before it. */
  private void descend(BoltPage from, byte[] target) throws IOException {
    BoltPage page = from;
    while (!page.isLeaf()) {
      page = load(push(page, target.length == 0 ? 0 : page.floor(target)));
    }
    enter(page);
    index = (target.length == 0 ? 0 : page.ceiling(target)) - 1;
  }

  /** Puts a branch on the path; returns the number of the child that was chosen. */
  private long push(BoltPage branch, int childIndex) {
    if (branch.count() == 0) {
      throw branch.corrupt("is a branch without children");
    }
    if (depth == MAX_DEPTH) {
      throw branch.corrupt("is more than " + MAX_DEPTH + " levels deep, which indicates a loop");
    }
    path[depth] = branch;
    pathIndex[depth] = childIndex;
    depth++;
    return branch.child(childIndex);
  }

  private void enter(BoltPage page) {
    if (page.count() == 0 && depth > 0) {
      throw page.corrupt("is an empty leaf inside a tree");
    }
    leafDepth = depth;
    leaf = page;
  }

  private BoltPage load(long id) throws IOException {
    return depth == leafDepth ? pages.leaf(id) : pages.branch(id);
  }

  /** Makes a bucket of its root and its sequence. */
  @FunctionalInterface
  interface Opener<R> {
    BoltBucket open(R root, long sequence);
  }
}
