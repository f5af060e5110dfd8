package io.lodestone.repository.deletions;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Learns from a cluster's changes which Kubernetes objects come and go, such as the addresses that
 * a network plugin keeps for pods.
 *
 * <p>It judges each folder, which is one type in one namespace. A folder <em>turns</em> when it
 * gets an object and then loses a young one. After {@link #FEWEST_TURNS} turns, the deletion of its
 * young objects is routine, until it has not turned for a day. An object is young for one to two
 * days. Older objects always count, so routine work does not hide the loss of those beside it. Its
 * memory is bounded. Not thread-safe.
 */
final class Turnover {
  private static final int FEWEST_TURNS = 10;

  /** Turns that are closer count as one, so that a single job teaches nothing. */
  private static final Duration SHORTEST_TURN = Duration.ofSeconds(30);

  private static final Duration MEMORY = Duration.ofDays(1);
  private static final int MOST_FOLDERS = 10_000;
  private static final int KEYS_PER_GENERATION = 200_000;

  /** The least recently used first. */
  private final Map<ByteString, Folder> folders = new LinkedHashMap<>(16, 0.75f, true);

  private BloomFilter<byte[]> newest = newGeneration();
  private BloomFilter<byte[]> previous = newGeneration();
  private Instant newestSince = Instant.MIN;
  private int newestKeys;

  private static final class Folder {
    Instant lastTurn = Instant.MIN;
    int turns;
    boolean hasNewObject;
  }

  private static BloomFilter<byte[]> newGeneration() {
    return BloomFilter.create(Funnels.byteArrayFunnel(), KEYS_PER_GENERATION, 0.001);
  }

  void created(ByteString key, Instant now) {
    age(now);
    newest.put(key.toByteArray());
    newestKeys++;
    folders.computeIfAbsent(folderOf(key), any -> new Folder()).hasNewObject = true;
    if (folders.size() > MOST_FOLDERS) {
      folders.remove(folders.keySet().iterator().next());
    }
  }

  /** Takes the deletion of an object, and returns whether it is routine. */
  boolean deleted(ByteString key, Instant now) {
    age(now);
    Folder folder = folders.get(folderOf(key));
    byte[] bytes = key.toByteArray();
    if (folder == null || !(newest.mightContain(bytes) || previous.mightContain(bytes))) {
      return false;
    }
    if (folder.lastTurn.plus(MEMORY).isBefore(now)) {
      folder.turns = 0;
    }
    boolean isRoutine = folder.turns >= FEWEST_TURNS;
    if (folder.hasNewObject && !folder.lastTurn.plus(SHORTEST_TURN).isAfter(now)) {
      folder.turns++;
      folder.lastTurn = now;
      folder.hasNewObject = false;
    }
    return isRoutine;
  }

  private void age(Instant now) {
    if (newestKeys >= KEYS_PER_GENERATION || newestSince.plus(MEMORY).isBefore(now)) {
      boolean isStale = newestSince.plus(MEMORY.multipliedBy(2)).isBefore(now);
      previous = isStale ? newGeneration() : newest;
      newest = newGeneration();
      newestSince = now;
      newestKeys = 0;
    }
  }

  /** Returns a copy, since a slice would keep the whole row in memory. */
  private static ByteString folderOf(ByteString key) {
    int length = key.size();
    while (length > 0 && key.byteAt(length - 1) != '/') {
      length--;
    }
    return ByteString.copyFrom(key.substring(0, length).toByteArray());
  }
}
