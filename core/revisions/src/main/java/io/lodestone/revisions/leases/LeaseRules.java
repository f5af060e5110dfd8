package io.lodestone.revisions.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.time.Duration;

/**
 * Says what happens to leased keys in a new cluster.
 *
 * @param missingTtl the TTL of a lease that a key needs and that was never recorded
 * @param dropLeasedKeys whether to delete all leases, and their keys in one further revision
 * @param endLeases whether an earlier point gets its {@link LeaseEndings}
 */
public record LeaseRules(Duration missingTtl, boolean dropLeasedKeys, boolean endLeases) {
  /** 60 s is the TTL that etcd's client gives the sessions behind locks and elections. */
  public static final LeaseRules DEFAULT = new LeaseRules(Duration.ofSeconds(60), false);

  public LeaseRules(Duration missingTtl, boolean dropLeasedKeys) {
    this(missingTtl, dropLeasedKeys, !dropLeasedKeys);
  }

  /** Returns the lease that replaces one which was never recorded. Its holder can renew it. */
  public LeaseState substituteFor(LeaseId id) {
    return new LeaseState(id, missingTtl.toSeconds(), 0);
  }
}
