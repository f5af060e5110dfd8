package io.lodestone.console.deletions;

import io.lodestone.console.deletions.BackgroundSearch.Answer;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.DeletionHistory;
import io.lodestone.repository.deletions.DeletionIncident;
import io.lodestone.repository.point.LogTail;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The deletions among the last {@value #MOST_REVISIONS} revisions of backups. Thread-safe. */
public final class RecentDeletions implements AutoCloseable {
  static final long MOST_REVISIONS = 200_000;

  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final Duration MASS_PATIENCE = Duration.ofMillis(300);
  private static final Duration ON_OVERVIEW_FOR = Duration.ofDays(1);

  private final BackgroundSearch<RecentDeletion> recent;
  private final BackgroundSearch<DeletionIncident> mass =
      new BackgroundSearch<>(
          "console-mass-deletions",
          (cluster, lineage, newest) -> new DeletionHistory(cluster.repository(), lineage).list());

  /** The mass deletions of a whole cluster, the oldest first. */
  public record MassDeletions(List<DeletionIncident> found, boolean complete) {}

  /**
   * @param spool the folder for temporary files
   */
  public RecentDeletions(Path spool) {
    this.recent = new BackgroundSearch<>("console-deletions", new RecentDeletionSearcher(spool));
  }

  /** Those of the last day that are known already. Never waits for a cluster or a repository. */
  public DeletionList forOverview(Cluster cluster) {
    Optional<BackupHealth> backup = cluster.backupHealth();
    Optional<Lineage> lineage = backup.flatMap(BackupHealth::lineage);
    Optional<LogTail> tail = backup.flatMap(BackupHealth::tail);
    if (lineage.isEmpty() || tail.isEmpty() || cluster.hasOnlySnapshot()) {
      return DeletionList.NONE;
    }
    return list(cluster, lineage.get(), tail.get(), Duration.ZERO)
        .since(cluster.clock().instant().minus(ON_OVERVIEW_FOR));
  }

  /** Those of a lineage that ends at {@code tail}. Waits a second for a search. */
  public DeletionList of(Cluster cluster, Lineage lineage, LogTail tail) {
    return list(cluster, lineage, tail, PATIENCE);
  }

  private DeletionList list(Cluster cluster, Lineage lineage, LogTail tail, Duration patience) {
    Answer<RecentDeletion> answer = recent.find(cluster, lineage, tail.revision(), patience);
    boolean writable = cluster.health().hasLeader();
    return new DeletionList(
        answer.found().stream()
            .limit(RecentDeletionSearcher.MOST)
            .map(deletion -> deletion.withUndo(deletion.undo().filter(any -> writable)))
            .toList(),
        answer.found().size() > RecentDeletionSearcher.MOST,
        answer.complete(),
        tail.describeLag(cluster.clock().instant()),
        answer.failure(),
        cluster.config().kubernetes().kubeconfig().isPresent());
  }

  public MassDeletions massDeletions(Cluster cluster, Lineage lineage, LogTail tail) {
    Answer<DeletionIncident> answer = mass.find(cluster, lineage, tail.revision(), MASS_PATIENCE);
    return new MassDeletions(answer.found(), answer.complete());
  }

  @Override
  public void close() {
    recent.close();
    mass.close();
  }
}
