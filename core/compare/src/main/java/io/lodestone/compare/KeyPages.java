package io.lodestone.compare;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.client.RetryingCalls;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Reads the keys of a range in order, page by page, so that clusters can be compared or copied key
 * by key. Waits if the cluster is temporarily unavailable. Confined to one thread.
 */
public final class KeyPages {
  private final RetryingCalls calls;
  private final PagedRange pages;
  private final Deque<KeyValue> page = new ArrayDeque<>();
  private long revision;

  private KeyPages(EtcdConnection cluster, RetryingCalls calls, KeyRange range, long revision) {
    this.calls = calls;
    this.pages = new PagedRange(cluster, range);
    this.revision = revision;
  }

  /** Reads all pages at {@code revision}. */
  static KeyPages at(long revision, EtcdConnection cluster, RetryingCalls calls, KeyRange range) {
    return new KeyPages(cluster, calls, range, revision);
  }

  /** Reads all pages at the revision of the first one. */
  public static KeyPages atFirstRevision(
      EtcdConnection cluster, RetryingCalls calls, KeyRange range) throws InterruptedException {
    KeyPages pages = new KeyPages(cluster, calls, range, 0);
    pages.revision = pages.load();
    return pages;
  }

  /** Reads each page at the newest revision when it is requested. */
  public static KeyPages moving(EtcdConnection cluster, RetryingCalls calls, KeyRange range) {
    return new KeyPages(cluster, calls, range, 0);
  }

  public long revision() {
    return revision;
  }

  /**
   * The next key; empty after the last. Fails with COMPACTED if reading at a fixed revision takes
   * too long.
   */
  public Optional<KeyValue> next() throws InterruptedException {
    while (page.isEmpty() && pages.hasNext()) {
      long unused = load();
    }
    return Optional.ofNullable(page.pollFirst());
  }

  private long load() throws InterruptedException {
    RangeResponse answer = calls.insist(() -> pages.next(revision));
    page.addAll(answer.getKvsList());
    return answer.getHeader().getRevision();
  }
}
