package io.lodestone.client;

import io.lodestone.api.replicapb.ReplicaResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * What a running replica or standby says of itself. Immutable.
 *
 * @param stateAt when the source was last known to be in the state that is served
 * @param backup what a standby knows of its repository; empty for a replica of a running cluster
 * @param paused whether it stays at its revision, and would be promoted there
 * @param fault why it does not advance, or why its last drill has failed
 * @param promotedAtRevision the last revision that it took from its source, once it is promoted
 */
@NullMarked
public record ReplicaState(
    long revision,
    Optional<Instant> stateAt,
    Optional<Backup> backup,
    Duration delay,
    boolean paused,
    Optional<String> fault,
    OptionalLong promotedAtRevision) {

  /**
   * The end of the backup that a standby follows.
   *
   * @param at the last time at which the cluster had no later revision; empty until the repository
   *     was read
   */
  public record Backup(String lineage, long revision, Optional<Instant> at) {}

  static ReplicaState of(ReplicaResponse response) {
    return new ReplicaState(
        response.getRevision(),
        time(response.getStateTimeMillis()),
        Optional.of(response.getLineage())
            .filter(lineage -> !lineage.isEmpty())
            .map(
                lineage ->
                    new Backup(
                        lineage,
                        response.getRepositoryRevision(),
                        time(response.getRepositoryTimeMillis()))),
        Duration.ofMillis(response.getDelayMillis()),
        response.getPaused(),
        Optional.of(response.getFault()).filter(fault -> !fault.isEmpty()),
        response.getRole() == ReplicaResponse.Role.PROMOTED
            ? OptionalLong.of(response.getPromotedAtRevision())
            : OptionalLong.empty());
  }

  private static Optional<Instant> time(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  public boolean isPromoted() {
    return promotedAtRevision.isPresent();
  }

  /** The revisions that the backup has and the copy does not. */
  public long unappliedRevisions() {
    long last = promotedAtRevision.orElse(revision);
    return backup.map(end -> Math.max(0, end.revision() - last)).orElse(0L);
  }

  /** The last revision of the source that a promotion would keep now. */
  public long promotionRevision() {
    return promotedAtRevision.orElse(paused ? revision : revision + unappliedRevisions());
  }

  /** The time after which a promotion would lose the source's writes; empty if it is unknown. */
  public Optional<Instant> promotionTime() {
    return paused || isPromoted() ? stateAt : backup.flatMap(Backup::at).or(() -> stateAt);
  }
}
