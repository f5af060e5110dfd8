package io.lodestone.repository.deletions;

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
 * young objects is routine, until it has not turned for a day. An object is young for two days.
 * Older objects always count, so routine work does not hide the loss of those beside it. Its memory
 * is bounded. Not thread-safe.
 */
final class Turnover {
  private static final int FEWEST_TURNS = 10;

  /** Turns that are closer count as one, so that a single job teaches nothing. */
  private static final Duration SHORTEST_TURN = Duration.ofSeconds(30);

  private static final Duration MEMORY = Duration.ofDays(1);
  private static final Duration YOUTH = Duration.ofDays(2);

  /** The least recently used first. */
  private final Map<ByteString, Folder> folders = new LinkedHashMap<>(16, 0.75f, true);

  private static final class Folder {
    Instant lastTurn = Instant.MIN;
    int turns;
    boolean hasNewObject;
  }

  void created(ByteString key) {
    folders.computeIfAbsent(DeclineTracker.copy(Deletion.folderOf(key)), any -> new Folder())
            .hasNewObject =
        true;
    DeclineTracker.trim(folders.keySet());
  }

  /** Takes the deletion of an object, and returns whether it is routine. */
  boolean deleted(ByteString key, Instant appeared, Instant now) {
    Folder folder = folders.get(Deletion.folderOf(key));
    if (folder == null || appeared.plus(YOUTH).isBefore(now)) {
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
}
