package io.lodestone.revisions.leases;

import io.lodestone.revisions.StreamItem.Complete;

/**
 * Measures how long a stream has followed its cluster, by the times of its marks. A longer pause
 * between two marks does not count, since nobody saw which leases were renewed during it. Confined
 * to one thread.
 */
final class FollowedTime {
  private static final long LONGEST_PAUSE_SECONDS = 60;

  private long lastMarkSeconds;
  private long seconds;

  void advance(Complete mark) {
    long pause = mark.at().getEpochSecond() - lastMarkSeconds;
    if (pause > 0 && pause <= LONGEST_PAUSE_SECONDS) {
      seconds += pause;
    }
    lastMarkSeconds = mark.at().getEpochSecond();
  }

  /** The time at the last mark. Only differences have a meaning. */
  long seconds() {
    return seconds;
  }
}
