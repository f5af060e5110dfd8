package io.lodestone.migrate.cold;

import io.lodestone.migrate.follow.RaftIndexes;
import org.jspecify.annotations.NullMarked;

/**
 * Estimates the Raft index of a stopped cluster whose backup does not record it.
 *
 * <p>Each revision took one entry. Logins, lease grants and failed transactions took more, which
 * the data do not show, so the estimate is no upper bound. It allows one such entry per revision.
 * Each costs a request to the destination, as loading a revision does.
 */
@NullMarked
final class RaftIndexEstimate {
  /** For a cluster that is mostly read, and so has more logins than revisions. */
  private static final long MIN_ALLOWANCE = 20_000;

  /** Stays clear of the gap that {@link RaftIndexes} does not try to close. */
  private static final long MAX_ALLOWANCE = RaftIndexes.MOST_ENTRIES / 2;

  private RaftIndexEstimate() {}

  static long atRevision(long revision) {
    return revision + Math.max(MIN_ALLOWANCE, Math.min(revision, MAX_ALLOWANCE));
  }
}
