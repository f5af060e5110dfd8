package io.lodestone.migrate.cluster;

import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.revisions.LeasePolicy;
import java.util.List;
import java.util.Optional;

/**
 * What a cluster's leader reports about a lease. Immutable.
 *
 * @param grantedSeconds 0 if the lease does not exist
 * @param remainingSeconds rounded towards zero, so 0 from a second before the expiry until a second
 *     after it; negative after that, or if the lease does not exist
 * @param term the leader's Raft term; each new leader restarts every lease
 * @param keys the first keys as printable text, if they were asked for
 */
public record LeaseTtl(long grantedSeconds, long remainingSeconds, long term, List<String> keys) {
  /** How many keys are reported at most. */
  public static final int NAMED_KEYS = 5;

  /** The remaining TTL that a held lease gets: ten years. */
  public static final long HOLD_SECONDS = LeasePolicy.HOLD_SECONDS;

  /** etcd grants no longer lease. */
  private static final long LONGEST_TTL_SECONDS = 9_000_000_000L;

  public LeaseTtl {
    keys = List.copyOf(keys);
  }

  /**
   * Empty if the member was gaining or losing the leadership. Older releases then report 292 years
   * for every lease, which would pass for a hold.
   */
  static Optional<LeaseTtl> of(LeaseTimeToLiveResponse answer) {
    if (answer.getTTL() > LONGEST_TTL_SECONDS) {
      return Optional.empty();
    }
    return Optional.of(
        new LeaseTtl(
            answer.getGrantedTTL(),
            answer.getTTL(),
            answer.getHeader().getRaftTerm(),
            answer.getKeysList().stream().limit(NAMED_KEYS).map(KeyText::of).toList()));
  }

  public boolean exists() {
    return grantedSeconds > 0;
  }

  /**
   * Whether it ran out at least a second ago, but is not revoked yet. Behind an alarm it stays so.
   */
  public boolean isExpired() {
    return exists() && remainingSeconds < 0;
  }

  /** Whether a checkpoint has given it years, so that it needs no renewals. */
  public boolean isHeld() {
    return LeasePolicy.isHold(grantedSeconds, remainingSeconds);
  }
}
