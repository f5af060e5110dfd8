package io.lodestone.migrate.leases;

import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Infers from a lease's remaining TTL whether a client renews it, which etcd does not report.
 *
 * <p>The TTL is rounded down to seconds. So an answer of 7 to a request that was sent at 100.0 and
 * answered at 100.1 puts the expiry between 107.0 and 108.1. If a later answer puts it after 108.1,
 * and neither this process nor an election has extended it, a client has.
 *
 * <p>Times are positive milliseconds on one monotonic clock. Thread-safe.
 */
final class WatchedLease {
  private static final long SECOND = 1_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** The cluster's clock may be slower than ours by one part in so many. */
  private static final long DRIFT = 1_000;

  /** A renewal of ours can hide one of the client's, so a very short lease gets several chances. */
  private static final long LEAST_TRUST = 4 * SECOND;

  /** Covers Patroni's loop, which keeps no stream open between its renewals. */
  private static final long SILENCE_OF_UNSEEN = 12 * SECOND;

  private static final long SILENCE_OF_SEEN = 60 * SECOND;
  private static final int NAMED_KEYS = 5;

  /** What is known about the lease's client. */
  enum Holder {
    PRESENT,
    UNDECIDED,
    GONE
  }

  /**
   * The part of the TTL that is left at our renewal. It varies, so that leases are not all due at
   * once.
   */
  private final double reserve = ThreadLocalRandom.current().nextDouble(0.35, 0.5);

  private long ttl;
  private long term;
  private long polledAt = NEVER;
  private long earliestExpiry = NEVER;
  private long latestExpiry = NEVER;
  private long renewedAfter = NEVER;
  private long renewedBefore = NEVER;
  private boolean expired;
  private List<String> keys = List.of();

  synchronized void observe(LeaseTimeToLiveResponse answer, long sent, long received) {
    ttl = answer.getGrantedTTL() * SECOND;
    expired = answer.getTTL() < 0;
    // etcd rounds towards zero, so 0 also stands for the first second after the expiry.
    long earliest = sent + (answer.getTTL() > 0 ? answer.getTTL() : answer.getTTL() - 1) * SECOND;
    long latest = received + (answer.getTTL() + 1) * SECOND;
    boolean comparable = isPolled() && term == answer.getHeader().getRaftTerm();
    long expected = latestExpiry + 1 + (sent - polledAt) / DRIFT;
    if (comparable && earliest <= expected) {
      latestExpiry = Math.min(expected, latest);
      earliestExpiry = earliestExpiry > latest ? earliest : Math.max(earliestExpiry, earliest);
    } else {
      // Only a new leader gives a lease more than its TTL.
      if (comparable && answer.getTTL() <= answer.getGrantedTTL()) {
        renewedAfter = earliest - ttl;
      }
      renewedBefore = Math.min(received, latest - ttl);
      latestExpiry = latest;
      earliestExpiry = earliest;
    }
    term = answer.getHeader().getRaftTerm();
    polledAt = sent;
    if (answer.getKeysCount() > 0) {
      keys = answer.getKeysList().stream().limit(NAMED_KEYS).map(KeyText::of).toList();
    }
  }

  /** Records a renewal by this process. */
  synchronized void renewed(long sent, long received) {
    earliestExpiry = sent + ttl;
    latestExpiry = received + ttl;
  }

  /** Records a renewal by this process that got no answer. */
  synchronized void perhapsRenewed(long now) {
    latestExpiry = now + ttl;
  }

  /** Records renewals by this process at unknown times. They count as an election does. */
  synchronized void forgetExpiry() {
    term = -1;
  }

  synchronized boolean isPolled() {
    return polledAt != NEVER;
  }

  synchronized boolean isPolledAfter(long time) {
    return polledAt > time;
  }

  /** Whether it has run out, and waits for the fence to be lifted to be revoked. */
  synchronized boolean isExpired() {
    return expired;
  }

  synchronized boolean isAliveAt(long time) {
    return earliestExpiry > time;
  }

  /** Whether a client may still rely on it. Only an answer of the cluster ends that. */
  synchronized boolean isTrusted() {
    return isPolled() && !expired && polledAt < renewedBefore + Math.max(ttl, LEAST_TRUST);
  }

  /** When this process should renew it: late enough that a client's renewal comes first. */
  synchronized long renewalDue() {
    return earliestExpiry - (ttl < 5 * SECOND ? SECOND - 1 : (long) (ttl * reserve));
  }

  /**
   * Judges whether its client has stayed.
   *
   * @param switchedAt when the clients were sent away
   * @param streamsOpen whether any client has a stream for renewals open
   */
  synchronized Holder holder(long switchedAt, boolean streamsOpen) {
    if (!isPolled()) {
      return Holder.UNDECIDED;
    }
    if (!isTrusted() || isOfBackupAgent()) {
      return Holder.GONE;
    }
    long silence = polledAt - renewedBefore;
    boolean renewalToCome = streamsOpen && silence < ttl / 2;
    if (renewedAfter > switchedAt) {
      return renewalToCome || silence < SILENCE_OF_SEEN ? Holder.PRESENT : Holder.GONE;
    }
    boolean tooEarly = renewalToCome || (ttl <= SILENCE_OF_SEEN && silence < SILENCE_OF_UNSEEN);
    return polledAt < switchedAt || (tooEarly && !keys.isEmpty()) ? Holder.UNDECIDED : Holder.GONE;
  }

  /** Agents elect their writer by such a lease, and their safety does not depend on it. */
  private boolean isOfBackupAgent() {
    return keys.isEmpty() && (ttl == 5 * SECOND || ttl == 6 * SECOND);
  }

  synchronized long earliestExpiry() {
    return earliestExpiry;
  }

  synchronized long renewedAfter() {
    return renewedAfter;
  }

  synchronized long ttlSeconds() {
    return ttl / SECOND;
  }

  synchronized List<String> keys() {
    return keys;
  }
}
