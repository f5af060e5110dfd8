package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.inspect.KeyspaceUsage.Share;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Counts the keys and bytes of a running cluster by prefix. Reads all keys at one revision, one
 * small page at a time.
 *
 * <p>The counts are exact, and memory does not grow with the number of prefixes. Keys arrive in
 * order, so a prefix is finished at the first key that does not begin with it. After {@code /a/1}
 * and {@code /a/b/1}, both {@code /a/} and {@code /a/b/} are open; {@code /a/c} finishes {@code
 * /a/b/}. Of the finished prefixes, only the largest are kept.
 */
public final class KeyspaceScan {
  private static final int KEPT = 20;
  private static final long NEWEST = 0;

  /** The open prefixes, longest first. {@link #lastKey} begins with each of them. */
  private final Deque<OpenPrefix> open = new ArrayDeque<>();

  private final Largest prefixes = new Largest();
  private final Largest largest = new Largest();
  private ByteString lastKey = ByteString.EMPTY;
  private long keys;
  private long bytes;

  private record OpenPrefix(int length, long keys, long bytes) {}

  private KeyspaceScan() {}

  /**
   * Scans {@code range} at the newest revision. The result is incomplete if the budget runs out, or
   * if the cluster compacts that revision meanwhile. Fails with a hint if the cluster does not
   * answer or denies the read.
   *
   * @param budget no page but the first is requested after this time
   */
  public static KeyspaceUsage run(EtcdConnection cluster, KeyRange range, Duration budget)
      throws InterruptedException {
    long began = System.nanoTime();
    PagedRange pages = new PagedRange(cluster, range);
    KeyspaceScan scan = new KeyspaceScan();
    RangeResponse first = pages.next(NEWEST);
    long revision = first.getHeader().getRevision();
    first.getKvsList().forEach(scan::add);
    while (pages.hasNext() && budget.compareTo(Duration.ofNanos(System.nanoTime() - began)) > 0) {
      if (Thread.interrupted()) {
        throw new InterruptedException("the scan of the keyspace was interrupted");
      }
      Optional<RangeResponse> page = nextUnlessCompacted(pages, revision);
      if (page.isEmpty()) {
        break;
      }
      page.get().getKvsList().forEach(scan::add);
    }
    while (!scan.open.isEmpty()) {
      scan.finishLongestPrefix();
    }
    return new KeyspaceUsage(
        revision,
        scan.keys,
        scan.bytes,
        !pages.hasNext(),
        scan.prefixes.descending(),
        scan.largest.descending());
  }

  private static Optional<RangeResponse> nextUnlessCompacted(PagedRange pages, long revision) {
    try {
      return Optional.of(pages.next(revision));
    } catch (StoreException e) {
      if (e.code() == ErrorCode.COMPACTED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void add(KeyValue row) {
    ByteString key = row.getKey();
    long size = key.size() + (long) row.getValue().size();
    keys++;
    bytes += size;
    largest.offer(new Share(KeyNames.head(key, key.size()), 1, size));

    while (!open.isEmpty() && !key.startsWith(lastKey.substring(0, open.peek().length))) {
      finishLongestPrefix();
    }
    int length = KeyNames.prefixLength(key);
    OpenPrefix prefix =
        !open.isEmpty() && open.peek().length == length ? open.pop() : new OpenPrefix(length, 0, 0);
    open.push(new OpenPrefix(length, prefix.keys + 1, prefix.bytes + size));
    lastKey = key;
  }

  private void finishLongestPrefix() {
    OpenPrefix prefix = open.pop();
    prefixes.offer(new Share(KeyNames.head(lastKey, prefix.length), prefix.keys, prefix.bytes));
  }

  /** Keeps the shares with most bytes; of equal ones, those with the first names. */
  private static final class Largest {
    private static final Comparator<Share> DESCENDING =
        Comparator.comparingLong(Share::bytes)
            .reversed()
            .thenComparing(Share::name, ByteString.unsignedLexicographicalComparator());

    private final PriorityQueue<Share> smallestFirst = new PriorityQueue<>(DESCENDING.reversed());

    void offer(Share share) {
      smallestFirst.add(share);
      if (smallestFirst.size() > KEPT) {
        smallestFirst.remove();
      }
    }

    List<Share> descending() {
      return smallestFirst.stream().sorted(DESCENDING).toList();
    }
  }
}
