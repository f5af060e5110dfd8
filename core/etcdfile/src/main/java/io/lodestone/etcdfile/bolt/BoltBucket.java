package io.lodestone.etcdfile.bolt;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A bucket of a {@link BoltFile}: a sorted map of keys to values, or to further buckets. Immutable;
 * each cursor is independent and may live on its own thread.
 */
public final class BoltBucket {
  private final RawFile file;
  private final BoltMeta meta;
  private final long rootPage;
  private final long sequence;
  private final Optional<BoltPage> inlineRoot;

  BoltBucket(
      RawFile file, BoltMeta meta, long rootPage, long sequence, Optional<BoltPage> inlineRoot) {
    this.file = file;
    this.meta = meta;
    this.rootPage = rootPage;
    this.sequence = sequence;
    this.inlineRoot = inlineRoot;
  }

  /** A cursor before the first entry. */
  public BoltCursor cursor() {
    return new BoltCursor(new PageReader(file, meta), rootPage, inlineRoot.orElse(null));
  }

  /** The value of {@code key}; empty if it is absent or names a bucket. */
  public Optional<ByteString> get(ByteString key) throws IOException {
    return find(key).filter(cursor -> !cursor.isBucket()).map(BoltCursor::value);
  }

  public Optional<BoltBucket> bucket(ByteString name) throws IOException {
    return find(name).filter(BoltCursor::isBucket).map(this::open);
  }

  /** The sequence number that bbolt keeps for each bucket; 0 in files of etcd. */
  public long sequence() {
    return sequence;
  }

  /**
   * Passes the page numbers of the first leaves, at most {@code most}, to the visitor in key order.
   * Reads none of these leaves.
   */
  void firstLeaves(long most, LongConsumer visitor) throws IOException {
    if (inlineRoot.isPresent()) {
      return;
    }
    PageReader pages = new PageReader(file, meta);
    int levels = 0;
    for (BoltPage page = pages.branch(rootPage);
        !page.isLeaf();
        page = pages.branch(page.child(0))) {
      levels++;
      if (levels > BoltCursor.MAX_DEPTH) {
        throw page.corrupt(
            "is more than " + BoltCursor.MAX_DEPTH + " levels deep, which indicates a loop");
      }
    }
    firstLeaves(pages, rootPage, levels, most, visitor);
  }

  /** The same for the tree below a page; returns how many leaves are still wanted. */
  private static long firstLeaves(
      PageReader pages, long id, int levels, long most, LongConsumer visitor) throws IOException {
    if (levels == 0) {
      visitor.accept(id);
      return most - 1;
    }
    BoltPage branch = pages.branch(id);
    long left = most;
    for (int i = 0; i < branch.count() && left > 0; i++) {
      left = firstLeaves(pages, branch.child(i), levels - 1, left, visitor);
    }
    return left;
  }

  private BoltBucket open(BoltCursor cursor) {
    return cursor.bucketAt(
        (root, number) -> new BoltBucket(file, meta, root, number, Optional.empty()),
        (root, number) -> new BoltBucket(file, meta, 0, number, Optional.of(root)));
  }

  private Optional<BoltCursor> find(ByteString key) throws IOException {
    BoltCursor cursor = cursor();
    cursor.seek(key);
    return cursor.next() && cursor.key().equals(key) ? Optional.of(cursor) : Optional.empty();
  }
}
