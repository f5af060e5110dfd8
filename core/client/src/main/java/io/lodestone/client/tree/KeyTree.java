package io.lodestone.client.tree;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.client.EtcdConnection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * Lists the keys of a running cluster level by level, without reading the keys inside of folders.
 * Needs no quorum. Thread-safe.
 *
 * <p>For each range that it is asked for, etcd counts all keys (a million in about 0.2 s), and
 * accepts no writes meanwhile. So the tree remembers {@link Landmarks}: the first keys of large
 * ranges. A later listing asks only up to a landmark, and then skips its folder uncounted. A
 * landmark that is out of date costs some requests, and never changes a result. {@link #prepare}
 * finds the landmarks before anybody waits for them.
 */
public final class KeyTree {
  /** The most pages that one preparation lists. */
  private static final int MOST_PREPARED_PAGES = 16;

  /** How long a listing waits for the preparation of its page, rather than count beside it. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  private final Landmarks landmarks = new Landmarks();
  private final Map<PageStart, CountDownLatch> preparing = new ConcurrentHashMap<>();

  /**
   * Lists the entries below a prefix, all at one revision.
   *
   * @param prefix any beginning of keys; it need not end with a slash
   * @param from the first entry that is wanted; empty to start at the beginning
   * @param size the most entries in the page
   */
  public TreeLevel level(EtcdConnection cluster, ByteString prefix, ByteString from, int size) {
    return levelAt(cluster, 0, prefix, from, size);
  }

  /**
   * Like {@link #level}, at a revision of the cluster's history; 0 for its newest. Fails as a range
   * does if the revision is compacted or in the future.
   */
  public TreeLevel levelAt(
      EtcdConnection cluster, long revision, ByteString prefix, ByteString from, int size) {
    PageStart page = new PageStart(prefix, from);
    CountDownLatch prepared = preparing.get(page);
    if (prepared != null) {
      boolean unused = Uninterruptibles.awaitUninterruptibly(prepared, LONGEST_WAIT);
    }
    return new LevelScan(cluster, landmarks, page, size, revision).list();
  }

  /** Lists the first page below a prefix, and prepares what it leads to. */
  public void prepare(EtcdConnection cluster, ByteString prefix, int size) {
    listAhead(cluster, new ArrayDeque<>(List.of(PageStart.first(prefix))), size);
  }

  /**
   * Prepares the slow pages that a listed one leads to: its large folders with theirs, and its next
   * page. Asks nothing if there are none, or if they were listed before.
   */
  public void prepareAfter(
      EtcdConnection cluster, ByteString prefix, ByteString from, TreeLevel listed, int size) {
    Queue<PageStart> pages = new ArrayDeque<>(heavyFolders(listed));
    if (landmarks.firstKeys(new PageStart(prefix, from)).isPresent()) {
      listed.next().ifPresent(next -> pages.add(new PageStart(prefix, next)));
    }
    listAhead(cluster, pages, size);
  }

  /** Goes breadth first, as people do. */
  private void listAhead(EtcdConnection cluster, Queue<PageStart> pages, int size) {
    int listed = 0;
    while (!pages.isEmpty() && listed < MOST_PREPARED_PAGES) {
      PageStart page = pages.remove();
      CountDownLatch done = new CountDownLatch(1);
      if (landmarks.firstKeys(page).isEmpty() && preparing.putIfAbsent(page, done) == null) {
        try {
          pages.addAll(heavyFolders(new LevelScan(cluster, landmarks, page, size, 0).list()));
          listed++;
        } finally {
          preparing.remove(page);
          done.countDown();
        }
      }
    }
  }

  private List<PageStart> heavyFolders(TreeLevel level) {
    return level.entries().stream()
        .filter(landmarks::isHeavy)
        .map(folder -> PageStart.first(folder.path()))
        .toList();
  }
}
