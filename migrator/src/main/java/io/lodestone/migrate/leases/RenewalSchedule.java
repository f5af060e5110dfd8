package io.lodestone.migrate.leases;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LeaseId;
import io.lodestone.revisions.LeasePolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Knows when each lease needs its next renewal. A lease is due after a third of its TTL, and until
 * it is renewed. No call looks at every lease, since there may be 200,000. Times are milliseconds
 * of the caller's clock. Thread-safe.
 */
@NullMarked
final class RenewalSchedule {
  /** A shorter lease is urgent. It is also the TTL that is assumed until one is known. */
  static final long SHORT_TTL_SECONDS = 10;

  /** An answer with so many years comes from a hold, which the cluster may lose at any time. */
  private static final long HELD_SECONDS = LeasePolicy.HOLD_SECONDS / 2;

  private static final long AMPLE_MILLIS = 30_000;
  private static final Comparator<Renewal> BY_DUE =
      Comparator.comparingLong(Renewal::dueMillis).thenComparing(Renewal::lease);
  private static final Comparator<Renewal> BY_EXPIRY =
      Comparator.comparingLong(Renewal::expiryMillis).thenComparing(Renewal::lease);

  private final Map<LeaseId, Renewal> renewals = new HashMap<>();
  private final NavigableSet<Renewal> waiting = new TreeSet<>(BY_DUE);
  private final NavigableSet<Renewal> urgent = new TreeSet<>(BY_EXPIRY);
  private final NavigableSet<Renewal> usual = new TreeSet<>(BY_EXPIRY);
  private final NavigableSet<Renewal> relaxed = new TreeSet<>(BY_EXPIRY);

  /** The kinds of leases that are due. */
  enum Lane {
    /** Short leases. */
    URGENT,
    USUAL,
    /** Leases with much time left. */
    RELAXED
  }

  private record Renewal(LeaseId lease, long ttlSeconds, long dueMillis) {
    long expiryMillis() {
      return dueMillis + ttlSeconds * 2_000 / 3;
    }
  }

  synchronized void addDue(LeaseId lease, long ttlSeconds, long now) {
    put(new Renewal(lease, ttlSeconds, now));
  }

  /** The same with the TTL that the lease had so far, if any. */
  synchronized void addDue(LeaseId lease, long now) {
    Renewal old = renewals.get(lease);
    addDue(lease, old == null ? SHORT_TTL_SECONDS : old.ttlSeconds(), now);
  }

  /** Adds a lease that had its whole TTL at {@code now}. */
  synchronized void addFresh(LeaseId lease, long ttlSeconds, long now) {
    put(new Renewal(lease, ttlSeconds, now + ttlSeconds * 1_000 / 3));
  }

  /** Records the answer to a renewal, unless the lease was removed meanwhile. */
  synchronized void renewed(LeaseId lease, long ttlSeconds, long sentMillis) {
    Renewal old = renewals.get(lease);
    if (old != null) {
      addFresh(lease, ttlSeconds < HELD_SECONDS ? ttlSeconds : old.ttlSeconds(), sentMillis);
    }
  }

  private void put(Renewal renewal) {
    remove(renewal.lease());
    renewals.put(renewal.lease(), renewal);
    waiting.add(renewal);
  }

  /** Returns whether the lease was there. */
  @CanIgnoreReturnValue
  synchronized boolean remove(LeaseId lease) {
    Renewal old = renewals.remove(lease);
    if (old != null) {
      List.of(waiting, urgent, usual, relaxed).forEach(queue -> queue.remove(old));
    }
    return old != null;
  }

  synchronized boolean contains(LeaseId lease) {
    return renewals.containsKey(lease);
  }

  synchronized boolean isEmpty() {
    return renewals.isEmpty();
  }

  /** Whether a lease that was due at this time still is. */
  synchronized boolean hasDueSince(long millis) {
    return (!waiting.isEmpty() && waiting.first().dueMillis() <= millis)
        || Stream.of(urgent, usual, relaxed)
            .anyMatch(queue -> queue.stream().anyMatch(one -> one.dueMillis() <= millis));
  }

  /** Returns the first leases of a lane that are due, in the order of their expiry. */
  synchronized List<LeaseId> due(Lane lane, long now, int most) {
    while (!waiting.isEmpty() && waiting.first().dueMillis() <= now) {
      advance(waiting, now);
    }
    while (!relaxed.isEmpty() && laneOf(relaxed.first(), now) != Lane.RELAXED) {
      advance(relaxed, now);
    }
    return queueOf(lane).stream().limit(most).map(Renewal::lease).toList();
  }

  private void advance(NavigableSet<Renewal> from, long now) {
    Renewal first = from.first();
    from.remove(first);
    queueOf(laneOf(first, now)).add(first);
  }

  private NavigableSet<Renewal> queueOf(Lane lane) {
    return switch (lane) {
      case URGENT -> urgent;
      case USUAL -> usual;
      case RELAXED -> relaxed;
    };
  }

  private static Lane laneOf(Renewal renewal, long now) {
    if (renewal.expiryMillis() - now > AMPLE_MILLIS) {
      return Lane.RELAXED;
    }
    return renewal.ttlSeconds() < SHORT_TTL_SECONDS ? Lane.URGENT : Lane.USUAL;
  }
}
