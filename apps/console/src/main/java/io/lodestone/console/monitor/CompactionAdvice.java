package io.lodestone.console.monitor;

import io.lodestone.api.etcdserverpb.AlarmType;
import java.util.stream.Stream;

/**
 * Chooses the revision that the console offers for a compaction, from the last polls. Stateless.
 */
public final class CompactionAdvice {
  /** The history that is left to watchers that lag. */
  private static final long KEPT_REVISIONS = 1000;

  private CompactionAdvice() {}

  /** The newest revision that both the backup and a running migration have copied. */
  public static long newestCopied(Cluster cluster) {
    ClusterStatus health = cluster.health();
    return Stream.concat(
            cluster
                .backupHealth()
                .flatMap(BackupHealth::tail)
                .map(tail -> tail.revision())
                .stream(),
            health
                .migration()
                .flatMap(MigrationOverview::replay)
                .map(replay -> replay.sourceRevision() - replay.lagRevisions())
                .stream())
        .reduce(health.revision(), Math::min);
  }

  /** Leaves watchers some history, unless the cluster is full or that would be all its history. */
  public static long suggested(Cluster cluster) {
    long newest = newestCopied(cluster);
    boolean full = cluster.health().alarms().contains(AlarmType.NOSPACE.name());
    return full || newest <= KEPT_REVISIONS + 1 ? Math.max(1, newest) : newest - KEPT_REVISIONS;
  }
}
