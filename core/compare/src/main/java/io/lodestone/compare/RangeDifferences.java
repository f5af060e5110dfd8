package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Finds the keys in which two members differ by reading both in key order. Holds one page of each
 * in memory, and needs no disk. Does not see older versions of keys. Stateless.
 */
final class RangeDifferences {
  private RangeDifferences() {}

  /** The keys of one member at one revision. Confined to one thread. */
  static final class Cursor {
    private final PagedRange pages;
    private final long revision;
    private final Deque<KeyValue> page = new ArrayDeque<>();

    /**
     * @param member a connection to this member alone
     */
    Cursor(EtcdConnection member, long revision) {
      this.pages = new PagedRange(member, member.keyspace());
      this.revision = revision;
    }

    private boolean hasNext() {
      while (page.isEmpty() && pages.hasNext()) {
        page.addAll(pages.next(revision).getKvsList());
      }
      return !page.isEmpty();
    }
  }

  /** The first {@code limit} keys that only one side has, or whose rows are not equal. */
  static List<ByteString> keys(Cursor ours, Cursor theirs, int limit) {
    List<ByteString> keys = new ArrayList<>();
    while (keys.size() < limit && (ours.hasNext() || theirs.hasNext())) {
      int order = order(ours, theirs);
      KeyValue row = (order <= 0 ? ours : theirs).page.remove();
      if (order != 0 || !row.equals(theirs.page.remove())) {
        keys.add(row.getKey());
      }
    }
    return keys;
  }

  /** Compares the next keys; a side that has ended comes last. */
  private static int order(Cursor ours, Cursor theirs) {
    if (!ours.hasNext()) {
      return 1;
    }
    if (!theirs.hasNext()) {
      return -1;
    }
    return ByteString.unsignedLexicographicalComparator()
        .compare(ours.page.element().getKey(), theirs.page.element().getKey());
  }
}
