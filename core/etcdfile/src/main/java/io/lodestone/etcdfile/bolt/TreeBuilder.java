package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Builds one B+tree from the bottom up: entries come in key order, a page is appended to the file
 * as soon as it is full, and each level keeps only the page it is filling. Memory: one page per
 * level. Confined to one thread.
 */
final class TreeBuilder {
  /** Pages are left a tenth empty, so that the first changes do not split every one of them. */
  private static final int FILL_PERCENT = 90;

  /**
   * The fewest entries in a leaf, however long they are. bbolt has the same limit, so that less of
   * its pages is empty.
   */
  private static final int FEWEST_ENTRIES = 2;

  /** bbolt's own limit. */
  private static final int MAX_KEY_BYTES = 32 << 10;

  private static final int MAX_VALUE_BYTES = PageReader.MAX_ENTRY_BYTES / 2;

  private final PageAppender appender;
  private final PageBuilder leaf;
  private final List<PageBuilder> branches = new ArrayList<>();
  private final AscendingKeys order = new AscendingKeys();
  private boolean leafWritten;

  TreeBuilder(PageAppender appender, PageBuilder leaf) {
    this.appender = appender;
    this.leaf = leaf;
  }

  void add(ByteString key, ByteString value) throws IOException {
    requireWritable(key, value);
    order.advance(key);
    if (leaf.count() >= FEWEST_ENTRIES
        && !leaf.fits((long) key.size() + value.size(), fillBytes())) {
      writeLeaf();
    }
    leaf.addEntry(key, value);
  }

  private static void requireWritable(ByteString key, ByteString value) {
    if (key.size() > MAX_KEY_BYTES || value.size() > MAX_VALUE_BYTES) {
      throw new LodestoneException(
          "an entry of "
              + key.size()
              + " key bytes and "
              + value.size()
              + " value bytes is too large for a database file",
          "etcd itself accepts only a few MiB per request: verify the source");
    }
  }

  /** True while everything added so far would fit into an inline bucket. */
  boolean fitsInline() {
    return !leafWritten && leaf.sizeBytes() <= appender.pageSize() / 4;
  }

  /** The only leaf of a tree that {@link #fitsInline}. */
  PageBuilder onlyLeaf() {
    return leaf;
  }

  /** Writes the remaining pages, and returns the root's page number. */
  long finish() throws IOException {
    if (!leafWritten) {
      return appender.append(leaf);
    }
    writeLeaf();
    for (int level = 0; level < branches.size(); level++) {
      PageBuilder branch = branches.get(level);
      boolean top = level == branches.size() - 1;
      long page = appender.append(branch);
      if (top) {
        return page;
      }
      addToBranch(level + 1, branch.firstKey(), page);
    }
    throw new IllegalStateException("a tree with a written leaf has a branch");
  }

  private void writeLeaf() throws IOException {
    leafWritten = true;
    long page = appender.append(leaf);
    ByteString firstKey = leaf.firstKey();
    leaf.clear();
    addToBranch(0, firstKey, page);
  }

  /**
   * Adds a page to a branch. A full branch passes its last child on to the next one, so that no
   * branch has a single child.
   */
  private void addToBranch(int level, ByteString firstKey, long page) throws IOException {
    if (level == branches.size()) {
      branches.add(PageBuilder.branch());
    }
    PageBuilder branch = branches.get(level);
    if (branch.count() > 2 && !branch.fits(firstKey.size(), fillBytes())) {
      PageBuilder next = PageBuilder.branch();
      branch.moveLastChildTo(next);
      branches.set(level, next);
      addToBranch(level + 1, branch.firstKey(), appender.append(branch));
      branch = next;
    }
    branch.addChild(detached(firstKey), page);
  }

  /**
   * Copies a key. Branch keys are kept for long, and a slice would keep its complete read buffer in
   * memory.
   */
  private static ByteString detached(ByteString key) {
    return ByteString.copyFrom(key.toByteArray());
  }

  private long fillBytes() {
    return (long) appender.pageSize() * FILL_PERCENT / 100;
  }

  /**
   * Checks that the keys of a bucket are in ascending order, as unsigned bytes. Confined to one
   * thread.
   */
  private static final class AscendingKeys {
    private byte[] last = new byte[32];
    private int lastLength = -1;
    private byte[] next = new byte[32];

    /** Fails if {@code key} is not above the one before. */
    void advance(ByteString key) {
      int length = key.size();
      if (next.length < length) {
        next = new byte[2 * length];
      }
      key.copyTo(next, 0);
      if (lastLength >= 0 && Arrays.compareUnsigned(last, 0, lastLength, next, 0, length) >= 0) {
        throw new IllegalArgumentException("keys of a bucket must be added in ascending order");
      }
      byte[] spare = last;
      last = next;
      lastLength = length;
      next = spare;
    }
  }
}
