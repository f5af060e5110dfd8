package io.lodestone.repository;

import io.lodestone.api.LeaseId;
import io.lodestone.repository.format.Sha256;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The end of a lineage's backup log, with everything that a backup agent needs to continue the
 * backup there. Immutable.
 *
 * @param seq number of the log's last entry
 * @param hash hash of that entry
 * @param end the state of the source at the end of the log; empty if the log has no base yet, so
 *     the agent has to begin with one
 */
public record ResumePosition(Lineage lineage, long seq, Sha256 hash, Optional<End> end) {

  /**
   * The end of a history.
   *
   * @param revision last complete main revision
   * @param at the last time at which the cluster had no later revision
   * @param leases the live leases
   */
  public record End(
      long revision, Instant at, Compaction compaction, Map<LeaseId, LeaseState> leases) {
    public End {
      leases = Map.copyOf(leases);
    }
  }
}
