package io.lodestone.operator.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import io.lodestone.compare.ReplicaProof;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.EtcdReplicaStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How far the copies of a cluster are behind it, or behind its backup. Immutable.
 *
 * @param lagRevisions of the slowest copy; empty if none answers, or the source does not
 * @param comparison the oldest of the copies' last comparisons; empty unless each has made one
 * @param standby what the slowest standby says of itself
 * @param failure of the source, or of the first copy that did not answer or has a fault
 */
record ReplicaLag(
    int answering,
    Optional<Long> lagRevisions,
    Optional<ReplicaProof> comparison,
    Optional<ReplicaState> standby,
    Optional<Assessment> failure) {

  /**
   * Asks the source, and then each copy.
   *
   * @param source empty for standbys and promoted copies, which do not depend on it
   */
  static ReplicaLag read(Optional<ClientOptions> source, List<ClientOptions> copies) {
    List<Assessment> failures = new ArrayList<>();
    Optional<Long> head = source.flatMap(cluster -> head(cluster, failures));
    List<Long> revisions = new ArrayList<>();
    List<ReplicaProof> comparisons = new ArrayList<>();
    List<ReplicaState> standbys = new ArrayList<>();
    for (ClientOptions options : copies) {
      try (EtcdConnection copy = EtcdConnection.open(options)) {
        revisions.add(copy.status(copy.endpoints().get(0)).getHeader().getRevision());
        ReplicaProof.of(copy).ifPresent(comparisons::add);
        new ReplicaControl(copy)
            .status()
            .filter(state -> state.backup().isPresent() && !state.isPromoted())
            .ifPresent(standbys::add);
      } catch (LodestoneException e) {
        failures.add(Assessment.failure("Starting", e));
      }
    }
    standbys.forEach(
        state ->
            state.fault().ifPresent(fault -> failures.add(Assessment.no("StandbyFault", fault))));
    Optional<ReplicaState> slowest =
        standbys.stream().min(Comparator.comparing(ReplicaState::revision));
    return new ReplicaLag(
        revisions.size(),
        head.flatMap(
                newest ->
                    revisions.stream().min(Long::compare).map(least -> Math.max(0, newest - least)))
            .or(() -> slowest.map(ReplicaState::unappliedRevisions)),
        comparisons.stream()
            .min(Comparator.comparing(ReplicaProof::at))
            .filter(oldest -> comparisons.size() == copies.size()),
        slowest,
        failures.stream().findFirst());
  }

  private static Optional<Long> head(ClientOptions source, List<Assessment> failures) {
    try (EtcdConnection cluster = EtcdConnection.open(source)) {
      return Optional.of(cluster.revision());
    } catch (LodestoneException e) {
      failures.add(Assessment.failure("SourceUnreachable", e));
      return Optional.empty();
    }
  }

  void showIn(EtcdReplicaStatus status) {
    status.readyReplicas = answering;
    status.lagRevisions = lagRevisions;
    status.lastComparison =
        comparison.map(one -> EtcdBackupStatus.Point.of(one.revision(), one.at()));
    status.paused = standby.map(ReplicaState::paused);
    status.served =
        standby.flatMap(
            state -> state.stateAt().map(at -> EtcdBackupStatus.Point.of(state.revision(), at)));
    status.promotionPoint =
        standby.flatMap(
            state ->
                state
                    .promotionTime()
                    .map(at -> EtcdBackupStatus.Point.of(state.promotionRevision(), at)));
  }
}
