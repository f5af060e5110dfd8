package io.lodestone.migrate.cluster;

import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.Optional;

/** Reads etcd's answers about a lease's TTL. Stateless. */
final class LeaseTtls {
  /** etcd grants no longer lease. */
  private static final long LONGEST_TTL_SECONDS = 9_000_000_000L;

  private LeaseTtls() {}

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
            answer.getKeysList().stream().limit(LeaseTtl.NAMED_KEYS).map(KeyText::of).toList()));
  }
}
