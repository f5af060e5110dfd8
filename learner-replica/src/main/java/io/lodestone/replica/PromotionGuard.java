package io.lodestone.replica;

import io.lodestone.concurrent.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the mistake that somebody promotes the replica to a voting member. The cluster then
 * counts on the replica's vote, but the replica never votes. So the guard reports the mistake in
 * the log, the metrics and the health check, and asks the cluster to remove the replica until that
 * succeeds. Confined to one thread, except for {@link #close}.
 */
final class PromotionGuard implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PromotionGuard.class);

  private final ClusterUpstream source;
  private final Thread leaving;
  private boolean noticed;

  PromotionGuard(ClusterUpstream source, LearnerMembership membership, long self) {
    this.source = source;
    this.leaving =
        Threads.daemon(
            "replica-leave",
            () -> {
              try {
                membership.removeUs(self);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  boolean noticed() {
    return noticed;
  }

  /** Reports the promotion, and begins to leave the cluster. Further calls do nothing. */
  void notice() {
    if (noticed) {
      return;
    }
    noticed = true;
    LOG.atError()
        .addKeyValue("hint", "a replica must stay a learner; it asks now to be removed")
        .log("somebody has promoted this replica to a member that votes, which it cannot");
    source.faulty("PROMOTED TO VOTER");
    leaving.start();
  }

  @Override
  public void close() {
    leaving.interrupt();
  }
}
