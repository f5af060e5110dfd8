package io.lodestone.restore;

import io.lodestone.etcdfile.member.FirstRaftIndex;
import org.jspecify.annotations.NullMarked;

/**
 * Starts a restored cluster far above the Raft index of the cluster that it replaces.
 *
 * <p>The index follows from the start revision alone, since members that are restored one by one
 * agree on nothing else; their clocks would split the cluster. For the same reason <b>the formula
 * must not change</b>. The base is above every cluster that began at zero. One that was itself
 * restored is passed by the revision: a bump of a million allows for 10<sup>11</sup> entries.
 * Immutable.
 */
@NullMarked
final class RestoredRaftIndex implements FirstRaftIndex {
  private static final long BASE = 1_000_000_000_000L;

  /** Up to revision 9 * 10^10 the index fits a double, as which etcd's metrics report it. */
  private static final long ENTRIES_PER_REVISION = 100_000;

  /** Leaves half of a long's range to the cluster. */
  private static final long HIGHEST_REVISION = Long.MAX_VALUE / 2 / ENTRIES_PER_REVISION;

  @Override
  public long choose(long revision) {
    return BASE + Math.min(revision, HIGHEST_REVISION) * ENTRIES_PER_REVISION;
  }
}
