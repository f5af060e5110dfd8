package io.lodestone.revisions.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds the leases that are live at a position of a stream, and counts their remaining TTLs down. A
 * backup does not record that time passes for a lease (see {@link LeaseRefreshFilter}). So a lease
 * that was recorded with 3,600 s, ten minutes before the position, has 3,000 s. Confined to one
 * thread.
 */
public final class LeaseCountdowns {
  /** How many remaining TTLs a follower of a cluster reads again in a second, at most. */
  public static final int REFRESHES_PER_SECOND = 200;

  private static final long REFRESH_SECONDS = 60;

  /** The time of a mark. The leases before that mark share it, since it is only known later. */
  private static final class MarkTime {
    long seconds = Long.MAX_VALUE;
  }

  private record Countdown(long grantedSeconds, long remainingSeconds, MarkTime start) {}

  private final Map<LeaseId, Countdown> live = new HashMap<>();
  private final FollowedTime time = new FollowedTime();
  private MarkTime nextMark = new MarkTime();

  /** Takes any item. */
  public void take(StreamItem item) {
    if (item instanceof Complete mark) {
      time.advance(mark);
      nextMark.seconds = time.seconds();
      nextMark = new MarkTime();
    } else if (item instanceof LeaseState lease) {
      live.put(
          lease.id(),
          new Countdown(lease.grantedTtlSeconds(), lease.remainingTtlSeconds(), nextMark));
    } else if (item instanceof LeaseGone gone) {
      live.remove(gone.id());
    } else if (item instanceof BaseStart) {
      clear();
    }
  }

  public void clear() {
    live.clear();
  }

  public int size() {
    return live.size();
  }

  /** Returns a live lease as it was recorded. */
  public Optional<LeaseState> recorded(LeaseId id) {
    return Optional.ofNullable(live.get(id))
        .map(lease -> new LeaseState(id, lease.grantedSeconds(), lease.remainingSeconds()));
  }

  /** Returns the live leases as they were recorded, in the order of their ids. */
  public Stream<LeaseState> recorded() {
    return live.keySet().stream().sorted().map(id -> recorded(id).orElseThrow());
  }

  /** Returns the live leases with their remaining TTLs at the last mark, in the same order. */
  public Stream<LeaseState> current() {
    return live.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(lease -> current(lease.getKey(), lease.getValue()));
  }

  /** Stops short of 0, by as long as a renewal can go unseen. A TTL of 0 stays: it means "full". */
  private LeaseState current(LeaseId id, Countdown lease) {
    long elapsed = Math.max(0, time.seconds() - lease.start().seconds);
    long unseen = Math.max(REFRESH_SECONDS, live.size() / REFRESHES_PER_SECOND);
    long least = Math.min(lease.remainingSeconds(), unseen);
    return new LeaseState(
        id, lease.grantedSeconds(), Math.max(least, lease.remainingSeconds() - elapsed));
  }
}
