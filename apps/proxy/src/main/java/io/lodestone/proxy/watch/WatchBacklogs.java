package io.lodestone.proxy.watch;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Keeps the events that paused watches could not take, so that the cluster need not send them
 * again. If memory is short, it drops the backlog of the watch that has not taken any for longest.
 */
final class WatchBacklogs {
  private final long mostBytes;
  private final Map<WatchSubscriber, Queue<EncodedRevisions>> backlogs =
      new LinkedHashMap<>(16, 0.75f, true);
  private long sizeBytes;

  /**
   * @param mostBytes the newest backlog is kept even if it is larger
   */
  WatchBacklogs(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  void put(WatchSubscriber watch, List<EncodedRevisions> events) {
    backlogs.put(watch, new ArrayDeque<>(events));
    events.forEach(piece -> sizeBytes += piece.sizeBytes());
    while (sizeBytes > mostBytes && backlogs.size() > 1) {
      drop(backlogs.keySet().iterator().next());
    }
  }

  /** Removes the oldest events of the watch; empty if none are kept. */
  Optional<EncodedRevisions> poll(WatchSubscriber watch) {
    Optional<EncodedRevisions> next = Optional.ofNullable(backlogs.get(watch)).map(Queue::poll);
    next.ifPresentOrElse(piece -> sizeBytes -= piece.sizeBytes(), () -> backlogs.remove(watch));
    return next;
  }

  void drop(WatchSubscriber watch) {
    Optional.ofNullable(backlogs.remove(watch))
        .ifPresent(events -> events.forEach(piece -> sizeBytes -= piece.sizeBytes()));
  }
}
