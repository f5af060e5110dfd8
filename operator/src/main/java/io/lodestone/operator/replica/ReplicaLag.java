package io.lodestone.operator.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ReplicaProof;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.EtcdReplicaStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How far the copies of a cluster are behind it. Immutable.
 *
 * @param lagRevisions of the slowest copy; empty if none answers, or the source does not
 * @param comparison the oldest of the copies' last comparisons; empty unless each has made one
 * @param failure of the source or the first copy that did not answer
 */
record ReplicaLag(
    int answering,
    Optional<Long> lagRevisions,
    Optional<ReplicaProof> comparison,
    Optional<Assessment> failure) {
  /** Asks the source, and then each copy. */
  static ReplicaLag read(ClientOptions source, List<ClientOptions> copies) {
    List<Assessment> failures = new ArrayList<>();
    Optional<Long> head = head(source, failures);
    List<Long> revisions = new ArrayList<>();
    List<ReplicaProof> comparisons = new ArrayList<>();
    for (ClientOptions options : copies) {
      try (EtcdConnection copy = EtcdConnection.open(options)) {
        revisions.add(copy.status(copy.endpoints().get(0)).getHeader().getRevision());
        ReplicaProof.of(copy).ifPresent(comparisons::add);
      } catch (LodestoneException e) {
        failures.add(Assessment.failure("Starting", e));
      }
    }
    return new ReplicaLag(
        revisions.size(),
        head.flatMap(
            newest ->
                revisions.stream()
                    .min(Long::compare)
                    .map(slowest -> Math.max(0, newest - slowest))),
        comparisons.stream()
            .min(Comparator.comparing(ReplicaProof::at))
            .filter(oldest -> comparisons.size() == copies.size()),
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
  }
}
