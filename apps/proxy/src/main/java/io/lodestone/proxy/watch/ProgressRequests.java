package io.lodestone.proxy.watch;

import io.lodestone.api.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The unanswered progress requests of one client's stream. A request is answered once the sources
 * of all its watches have reported progress that is newer than the request. As in etcd, it may get
 * no answer: while a watch lags, or starts in the future.
 */
final class ProgressRequests {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MOST_WAITING = 64;

  private final Deque<Long> askedNanos = new ArrayDeque<>();

  void add() {
    if (askedNanos.size() == MOST_WAITING) {
      askedNanos.removeFirst();
    }
    askedNanos.addLast(System.nanoTime());
  }

  boolean isEmpty() {
    return askedNanos.isEmpty();
  }

  /**
   * Removes the oldest request if it can be answered, and returns the lowest progress of the
   * watches. Otherwise asks the sources that are missing.
   */
  Optional<ResponseHeader> takeAnswer(List<WatchSubscriber> watches) {
    long now = System.nanoTime();
    askedNanos.removeIf(asked -> watches.isEmpty() || now - asked > TIMEOUT.toNanos());
    if (askedNanos.isEmpty()) {
      return Optional.empty();
    }
    List<WatchSubscriber> missing =
        watches.stream().filter(watch -> !hasProgress(watch, askedNanos.getFirst())).toList();
    if (!missing.isEmpty()) {
      missing.forEach(watch -> watch.source.ifPresent(SharedWatch::requestProgress));
      return Optional.empty();
    }
    if (watches.stream()
        .anyMatch(watch -> watch.request.getStartRevision() > progress(watch).getRevision())) {
      askedNanos.clear();
      return Optional.empty();
    }
    askedNanos.removeFirst();
    return watches.stream()
        .map(ProgressRequests::progress)
        .min(Comparator.comparingLong(ResponseHeader::getRevision));
  }

  private static boolean hasProgress(WatchSubscriber watch, long sinceNanos) {
    return watch
        .source
        .flatMap(SharedWatch::progress)
        .filter(progress -> progress.askedNanos() - sinceNanos >= 0)
        .isPresent();
  }

  /** The last progress of a watch that has one. */
  static ResponseHeader progress(WatchSubscriber watch) {
    return watch.source.flatMap(SharedWatch::progress).orElseThrow().header();
  }
}
