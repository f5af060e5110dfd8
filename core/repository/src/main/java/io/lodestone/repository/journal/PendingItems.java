package io.lodestone.repository.journal;

import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Items in memory that a journal may have to take, in order. Not thread-safe. */
@NullMarked
public final class PendingItems {
  /** Each block is synced, so this also bounds the journal's dirty data. */
  private static final long BLOCK_BYTES = 512 << 10;

  private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);

  private final List<StreamItem> items = new ArrayList<>();
  private long bytes;
  private long oldestNanos;

  public void add(StreamItem item) {
    if (items.isEmpty()) {
      oldestNanos = System.nanoTime();
    }
    items.add(item);
    bytes += sizeOf(item);
  }

  int size() {
    return items.size();
  }

  long bytes() {
    return bytes;
  }

  boolean fillsBlock() {
    return bytes >= BLOCK_BYTES;
  }

  /** Whether the items are many or old enough to be written. */
  public boolean isDue() {
    return fillsBlock()
        || (!items.isEmpty() && System.nanoTime() - oldestNanos >= WRITE_INTERVAL.toNanos());
  }

  /** A view of the items [from, to). */
  List<StreamItem> slice(int from, int to) {
    return items.subList(from, to);
  }

  /**
   * A view of the first items. They end between two revisions, or else are all rows of one
   * revision, so that dropping an incomplete revision drops nothing else.
   */
  List<StreamItem> firstBlock() {
    int count = 0;
    int complete = 0;
    for (long size = 0; count < items.size(); ) {
      StreamItem item = items.get(count);
      if (size >= BLOCK_BYTES && !(item instanceof Complete)) {
        break;
      }
      size += sizeOf(item);
      count++;
      complete = item instanceof RevisionRecord ? complete : count;
    }
    return slice(0, complete > 0 ? complete : count);
  }

  void removeFirst(int count) {
    List<StreamItem> removed = slice(0, count);
    bytes -= removed.stream().mapToLong(PendingItems::sizeOf).sum();
    removed.clear();
  }

  private static long sizeOf(StreamItem item) {
    return JournaledStream.ITEM_OVERHEAD_BYTES
        + (item instanceof RevisionRecord row ? row.value().size() : 0L);
  }
}
