package io.lodestone.client.tree;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.lodestone.api.tree.TreeEntry;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Remembers where the large ranges of a cluster begin. A landmark is the first key of such a range,
 * and its weight is the number of keys that were counted there. All of it is a hint that may be out
 * of date. Thread-safe.
 */
final class Landmarks {
  private static final int MOST_LANDMARKS = 1024;
  private static final int MOST_PAGES = 48;
  private static final int LONGEST_KEY_BYTES = 512;

  /** Stock etcd counts this many keys in about 5 ms. */
  private static final long HEAVY = 20_000;

  private final NavigableMap<ByteString, Long> weights =
      new ConcurrentSkipListMap<>(ByteString.unsignedLexicographicalComparator());
  private final Cache<PageStart, List<ByteString>> pages =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MOST_PAGES).build();

  /** The first landmark that is not before {@code key}. */
  Optional<ByteString> from(ByteString key) {
    return Optional.ofNullable(weights.ceilingKey(key));
  }

  /** 0 if the key is no landmark. */
  long weight(ByteString key) {
    return weights.getOrDefault(key, 0L);
  }

  /** Whether the entry is a folder that may take long to count. */
  boolean isHeavy(TreeEntry entry) {
    return entry.folder()
        && weights.subMap(entry.path(), entry.next()).values().stream()
            .anyMatch(weight -> weight >= HEAVY);
  }

  void remember(ByteString key, long weight) {
    if (weights.size() >= MOST_LANDMARKS) {
      weights.values().removeIf(other -> other < HEAVY);
    }
    if (weights.size() >= MOST_LANDMARKS) {
      weights.clear();
    }
    if (key.size() <= LONGEST_KEY_BYTES) {
      weights.merge(key, weight, Math::max);
    }
  }

  void forget(ByteString key) {
    weights.remove(key);
  }

  /** The first key of each entry that a page had when it was last listed. */
  Optional<List<ByteString>> firstKeys(PageStart page) {
    return Optional.ofNullable(pages.getIfPresent(page));
  }

  /** Keeps the keys up to the first one that is too long. */
  void rememberPage(PageStart page, List<ByteString> firstKeys) {
    pages.put(page, firstKeys.stream().takeWhile(key -> key.size() <= LONGEST_KEY_BYTES).toList());
  }
}
