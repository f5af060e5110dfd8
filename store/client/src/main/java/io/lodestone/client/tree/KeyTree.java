package io.lodestone.client.tree;

import com.google.protobuf.ByteString;
import io.lodestone.client.EtcdConnection;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Lists the keys of a running cluster level by level, without reading the keys inside of folders.
 * Needs no quorum. Thread-safe.
 *
 * <p>For each range that it is asked for, etcd counts all keys (a million in 0.15 s), and accepts
 * no writes meanwhile. So the tree remembers landmarks: the first keys of large ranges. A later
 * listing asks only up to a landmark, and then skips its folder uncounted. A landmark that is out
 * of date costs a request, and never changes a result.
 */
public final class KeyTree {
  private static final int MOST_LANDMARKS = 1024;
  private static final int LONGEST_LANDMARK_BYTES = 512;

  private final NavigableSet<ByteString> landmarks =
      new ConcurrentSkipListSet<>(ByteString.unsignedLexicographicalComparator());

  /**
   * Lists the entries below a prefix, all at one revision.
   *
   * @param prefix any beginning of keys; it need not end with a slash
   * @param from the first entry that is wanted; empty to start at the beginning
   * @param size the most entries in the page
   */
  public TreeLevel level(EtcdConnection cluster, ByteString prefix, ByteString from, int size) {
    return new LevelScan(cluster, this, prefix, size).from(from);
  }

  /** The first landmark that is not before {@code key}. */
  Optional<ByteString> landmarkFrom(ByteString key) {
    return Optional.ofNullable(landmarks.ceiling(key));
  }

  void remember(ByteString key) {
    if (landmarks.size() >= MOST_LANDMARKS) {
      landmarks.clear();
    }
    if (key.size() <= LONGEST_LANDMARK_BYTES) {
      landmarks.add(key);
    }
  }

  void forget(ByteString key) {
    landmarks.remove(key);
  }
}
