package io.lodestone.migrate.leases;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Limits the requests that are in flight at one cluster. A slow answer halves the limit, and a
 * quick one raises it by one, so a busy cluster gets less work. Guarded by the {@link LeaseGuard}.
 */
final class RequestWindow {
  private static final long SLOW_MILLIS = 500;

  private final int least;
  private final int most;
  private final LongSupplier clock;
  private final Deque<Request> waiting = new ArrayDeque<>();
  private int limit;
  private int inFlight;

  /** A request that waits for room. */
  @FunctionalInterface
  interface Request {
    /** Sends it, and later runs {@code answered}. Returns false if it is no longer needed. */
    boolean trySend(Runnable answered);
  }

  RequestWindow(int least, int most, LongSupplier clock) {
    this.least = least;
    this.most = most;
    this.clock = clock;
    this.limit = least;
  }

  /** Replaces the waiting requests by these, the most urgent first. */
  void offer(List<Request> due) {
    waiting.clear();
    waiting.addAll(due);
    fill();
  }

  /** Adds a request ahead of those that wait. */
  void offerFirst(Request urgent) {
    waiting.addFirst(urgent);
    fill();
  }

  private void fill() {
    while (inFlight < limit && !waiting.isEmpty()) {
      long sent = clock.getAsLong();
      if (waiting.remove().trySend(() -> answered(sent))) {
        inFlight++;
      }
    }
  }

  private void answered(long sent) {
    inFlight--;
    boolean slow = clock.getAsLong() - sent > SLOW_MILLIS;
    limit = slow ? Math.max(least, limit / 2) : Math.min(most, limit + 1);
    fill();
  }
}
