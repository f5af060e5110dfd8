package io.lodestone.client;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.concurrent.HeapShares;
import java.util.Comparator;

/**
 * Reads the keys of a range in order, in pages of about a MiB, or of a few large values. Confined
 * to one thread.
 *
 * <p>For each page, etcd counts all keys up to the requested end (a million in 0.15 s), and accepts
 * no writes meanwhile. So the range is read in slices. A slice with too many keys is cut where the
 * density of its first page suggests, and one with less than a page is followed by a wider one.
 */
public final class PagedRange {
  private static final int FIRST_PAGE = 8;

  /**
   * The most keys in a page, as many as Kubernetes requests: large values may follow many small
   * ones.
   */
  private static final int LARGEST_PAGE = 500;

  private static final long PAGE_BYTES = 1 << 20;

  /** Large values come several at a time, as long as they fit into {@link #LARGE_PAGE_BYTES}. */
  private static final int SMALLEST_PAGE = 4;

  private static final long LARGE_PAGE_BYTES = 6 << 20;

  /** A longer response is refused before it is read, and requested again in smaller pages. */
  private static final int MAX_PAGE_BYTES = 8 << 20;

  /** etcd counts so many keys within a millisecond, which is less than another request takes. */
  private static final int LARGEST_SLICE = 5_000;

  private static final int PAGES_AHEAD = 2;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final EtcdConnection cluster;
  private final KeyRange range;
  private final boolean keysOnly;
  private final boolean serializable;
  private ByteString from;
  private ByteString end;
  private int limit = FIRST_PAGE;
  private long readOfSlice;
  private boolean over;

  public PagedRange(EtcdConnection cluster, KeyRange range) {
    this(cluster, range, false);
  }

  /**
   * @param keysOnly leaves out the values
   */
  public PagedRange(EtcdConnection cluster, KeyRange range, boolean keysOnly) {
    this(cluster, range, keysOnly, false);
  }

  private PagedRange(
      EtcdConnection cluster, KeyRange range, boolean keysOnly, boolean serializable) {
    this.cluster = cluster;
    this.range = range;
    this.keysOnly = keysOnly;
    this.serializable = serializable;
    this.from = range.start();
    this.end = range.end();
  }

  /** Reads the keys as any one member has them, which needs no quorum. */
  public static PagedRange serializable(EtcdConnection cluster, KeyRange range) {
    return new PagedRange(cluster, range, false, true);
  }

  /** Reads from any one member, which needs no quorum. */
  public PagedRange withoutQuorum() {
    return new PagedRange(cluster, range, keysOnly, true);
  }

  public boolean isOfKine() {
    return cluster.identity().isKine();
  }

  /** False once all keys have been returned. */
  public boolean hasNext() {
    return !over;
  }

  /**
   * The next page as of {@code revision}, 0 for the newest; it may be empty, although other pages
   * follow. May be called again if it has failed.
   */
  public RangeResponse next(long revision) {
    while (true) {
      RangeRequest request =
          RangeRequest.newBuilder()
              .setKey(from)
              .setRangeEnd(end)
              .setRevision(revision)
              .setKeysOnly(keysOnly)
              .setSerializable(serializable)
              .setLimit(limit)
              .build();
      try {
        RangeResponse page =
            limit == 1 ? cluster.range(request) : cluster.range(request, MAX_PAGE_BYTES);
        advance(page);
        return page;
      } catch (LodestoneException e) {
        if (limit == 1 || !CallFailures.isTooLong(e)) {
          throw e;
        }
        limit = Math.max(1, limit / 8);
      }
    }
  }

  private void advance(RangeResponse page) {
    int count = page.getKvsCount();
    if (count > 0) {
      limit = keysPerPage(Math.max(1, page.getSerializedSize() / count));
    }
    readOfSlice += count;
    if (page.getMore()) {
      from = page.getKvs(count - 1).getKey().concat(ZERO);
      // Older releases of kine take the end for that of a prefix.
      if (page.getCount() > LARGEST_SLICE && !isOfKine()) {
        beginSlice(beyond(page.getKvs(0).getKey(), from), end);
      }
    } else if (end.equals(range.end())) {
      over = true;
    } else {
      from = end;
      beginSlice(siblingsEnd(from, from.size() - (readOfSlice < limit ? 2 : 1), 2), range.end());
    }
  }

  /** Takes the nearer of two ends. {@link #ZERO} is the end of all keys. */
  private void beginSlice(ByteString wanted, ByteString farthest) {
    boolean tooFar =
        wanted.equals(ZERO) || (!farthest.equals(ZERO) && ORDER.compare(wanted, farthest) >= 0);
    end = tooFar ? farthest : wanted;
    readOfSlice = 0;
  }

  private static int keysPerPage(long bytesPerKey) {
    long room = Math.min(LARGE_PAGE_BYTES, HeapShares.PROCESS.bufferBytes());
    long least = Longs.constrainToRange(room / bytesPerKey, 1, SMALLEST_PAGE);
    return (int) Longs.constrainToRange(PAGE_BYTES / bytesPerKey, least, LARGEST_PAGE);
  }

  /** A key that is farther from {@code last} than {@code last} is from {@code first}. */
  private static ByteString beyond(ByteString first, ByteString last) {
    int common = 0;
    while (common < first.size() && first.byteAt(common) == last.byteAt(common)) {
      common++;
    }
    int low = common < first.size() ? first.byteAt(common) & 0xff : 0;
    int spread = (last.byteAt(common) & 0xff) - low;
    return siblingsEnd(last, common, Math.max(1, PAGES_AHEAD * spread));
  }

  /**
   * The end of the next {@code count} groups of keys that begin as {@code key} does up to {@code
   * position}, and differ there; if this passes the last digit or letter, the end of two groups
   * that differ a byte earlier.
   */
  private static ByteString siblingsEnd(ByteString key, int position, int count) {
    int step = count;
    for (int i = position; i >= 0; i--) {
      int next = (key.byteAt(i) & 0xff) + step;
      if (next <= lastEnd(key.byteAt(i))) {
        return key.substring(0, i).concat(ByteString.copyFrom(new byte[] {(byte) next}));
      }
      step = 2;
    }
    return ZERO;
  }

  /** The byte after the last digit, capital letter or small letter, whichever {@code of} is. */
  private static int lastEnd(byte of) {
    if (of >= '0' && of <= '9') {
      return '9' + 1;
    }
    if (of >= 'A' && of <= 'Z') {
      return 'Z' + 1;
    }
    return of >= 'a' && of <= 'z' ? 'z' + 1 : 0xff;
  }
}
