package io.lodestone.console.monitor;

import io.lodestone.client.ReplicaState;
import io.lodestone.console.request.Failure;
import java.time.Instant;
import java.util.Optional;

/**
 * What a replica has answered to the last poll. The numbers are 0 if it has not.
 *
 * @param sameCluster whether it is a copy of this cluster
 * @param provedRevision the revision at which it was last found equal to its source
 * @param standby present if it follows the backup, and not the cluster
 * @param promotion what promoting it now would keep and lose; empty if it cannot be promoted
 * @param promoted whether it has become a store
 * @param fault why it does not advance, or why its last drill has failed
 */
public record ReplicaHealth(
    String endpoint,
    long revision,
    long lagRevisions,
    long sizeBytes,
    boolean sameCluster,
    Optional<Long> provedRevision,
    Optional<Instant> provedAt,
    Optional<Failure> failure,
    Optional<Standby> standby,
    Optional<Promotion> promotion,
    boolean promoted,
    Optional<String> fault) {

  /**
   * How a standby follows.
   *
   * @param stateAt when the cluster was in the state that is served
   */
  public record Standby(boolean paused, long delaySeconds, Optional<Instant> stateAt) {}

  /**
   * What a promotion would keep and lose.
   *
   * @param keptRevision the last revision of the cluster that the promoted store would have
   * @param keptUntil when that was the newest
   * @param lostRevisions the later ones that the console or the backup has seen
   */
  public record Promotion(long keptRevision, Optional<Instant> keptUntil, long lostRevisions) {
    /**
     * Works that out from what the replica says.
     *
     * @param seen the newest revision that the console has seen in the cluster
     */
    public static Promotion of(ReplicaState state, long seen) {
      long newest = Math.max(seen, state.revision() + state.unappliedRevisions());
      return new Promotion(
          state.promotionRevision(),
          state.promotionTime(),
          Math.max(0, newest - state.promotionRevision()));
    }
  }

  static ReplicaHealth silent(String endpoint, Failure failure) {
    return new ReplicaHealth(
        endpoint,
        0,
        0,
        0,
        true,
        Optional.empty(),
        Optional.empty(),
        Optional.of(failure),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  /** Returns whether it answers, and has nothing that needs a person. */
  public boolean hasNoProblem() {
    return failure.isEmpty() && fault.isEmpty() && (sameCluster || promoted);
  }
}
