package io.lodestone.mvcc.compaction;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.mvcc.keyspace.IndexKeys;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.Rows;
import java.util.BitSet;
import java.util.TreeMap;

/**
 * Tells which puts at or below a compact revision are superseded at a later revision, the horizon.
 * A compaction deletes these puts. {@link StoredHash} leaves them out, since HashKV must not depend
 * on whether they are deleted already. Confined to one thread.
 *
 * <p>One scan of the index finds them, since a seek for each row would cost as much as its put did.
 * They are kept as bitmaps, one for each sub revision in a page of main revisions. If the bitmaps
 * would take too much memory, later pages are left to another scan. So callers have to ask for
 * revisions in ascending order.
 */
final class SupersededVersions {
  /** So many take 8 MiB. */
  static final int MOST_BITMAPS = 1 << 15;

  private static final int PAGE_REVISIONS = 1024;

  private final Rows rows;
  private final long compact;
  private final long horizon;
  private final int mostBitmaps;

  /** By the first main revision of the page, and the sub revision. */
  private final TreeMap<Revision, BitSet> bitmaps = new TreeMap<>();

  /** The first main revision that the last scan did not cover. */
  private long end;

  SupersededVersions(Rows rows, long compact, long horizon, int mostBitmaps) {
    this.rows = rows;
    this.compact = compact;
    this.horizon = horizon;
    this.mostBitmaps = mostBitmaps;
  }

  /** Whether {@code revision}, at or below the compact revision, is a superseded put. */
  boolean contains(Revision revision) {
    cover(revision.main());
    BitSet bitmap = bitmaps.get(pageOf(revision));
    return bitmap != null && bitmap.get(bitOf(revision));
  }

  /** A main revision at or after {@code main}, such that no put before it is superseded. */
  long noneBefore(long main) {
    cover(main);
    Revision page = bitmaps.ceilingKey(new Revision(pageStart(main), 0));
    return Math.max(main, page == null ? end : page.main());
  }

  private void cover(long main) {
    if (main >= end) {
      bitmaps.clear();
      end = compact + 1;
      scan(main);
    }
  }

  private void scan(long first) {
    try (Cursor index = rows.from(ColumnFamily.INDEX, ByteString.EMPTY)) {
      ByteString newest = ByteString.EMPTY;
      while (index.next()) {
        ByteString indexKey = index.key();
        Revision revision = IndexKeys.revision(indexKey);
        if (revision.main() > horizon) {
          continue;
        }
        if (!IndexKeys.ofSameKey(newest, indexKey)) {
          newest = indexKey;
        } else if (revision.main() >= first && revision.main() < end && index.value().isEmpty()) {
          add(revision);
        }
      }
    }
  }

  /** Keeps the first page whatever it takes, so that each scan covers something. */
  private void add(Revision revision) {
    bitmaps
        .computeIfAbsent(pageOf(revision), page -> new BitSet(PAGE_REVISIONS))
        .set(bitOf(revision));
    if (bitmaps.size() > mostBitmaps && bitmaps.lastKey().main() > bitmaps.firstKey().main()) {
      end = bitmaps.lastKey().main();
      bitmaps.tailMap(new Revision(end, 0)).clear();
    }
  }

  private static Revision pageOf(Revision revision) {
    return new Revision(pageStart(revision.main()), revision.sub());
  }

  private static long pageStart(long main) {
    return main - main % PAGE_REVISIONS;
  }

  private static int bitOf(Revision revision) {
    return (int) (revision.main() % PAGE_REVISIONS);
  }
}
