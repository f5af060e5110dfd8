package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.tree.IndexedKey;
import io.lodestone.repository.tree.IndexedLevel;
import io.lodestone.repository.tree.MomentIndexes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the keys of the clusters' backups from {@link MomentIndexes}. Provides the threads for
 * their passes, and decides when the newest moments are indexed ahead. Thread-safe.
 */
final class BackupTrees implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupTrees.class);

  private static final int PASSES_PER_CLUSTER = 2;

  /** These two bound what is read from a repository before anybody has chosen a moment. */
  private static final Duration LONGEST_PREPARATION = Duration.ofSeconds(15);

  private static final Duration PREPARATION_INTERVAL = Duration.ofHours(1);

  private final MomentIndexes indexes;

  /** One for all clusters. Only the cluster that was opened last waits for it. */
  private final ExecutorService preparer =
      BackgroundThreads.droppingOldest(Threads.daemons("console-moment-ahead"), 1);

  /** By the cluster's name. */
  private final Map<String, Instant> preparedAt = new ConcurrentHashMap<>();

  /** By the cluster's name, so that a slow repository delays no other. */
  private final Map<String, ExecutorService> threads = new ConcurrentHashMap<>();

  BackupTrees(Path spoolDirectory) {
    this.indexes = new MomentIndexes(spoolDirectory);
  }

  /** Waits for the pass no longer than {@code patience}, which must be below three seconds. */
  Listing level(
      Cluster cluster,
      Moment moment,
      ByteString prefix,
      ByteString from,
      int size,
      Duration patience)
      throws IOException, InterruptedException {
    ExecutorService thread =
        threads.computeIfAbsent(
            cluster.name(),
            any ->
                BackgroundThreads.queueing(
                    Threads.numberedDaemons("console-moment"), PASSES_PER_CLUSTER));
    IndexedLevel found =
        indexes.level(
            backup(cluster, moment.lineage()),
            moment.revision(),
            prefix,
            from,
            size,
            thread,
            patience);
    return new Listing(found.level(), found.changesRead(), false);
  }

  /** The keys below a prefix at a moment. While the index is being built, their pages are empty. */
  KeySource keys(Cluster cluster, Moment moment, ByteString prefix, Duration patience) {
    MomentIndexes.Backup backup = backup(cluster, moment.lineage());
    BackupPages.Index index =
        (range, size) -> {
          Optional<List<IndexedKey>> keys =
              indexes.keys(backup, moment.revision(), prefix, range, size);
          if (keys.isEmpty()) {
            Listing unused = level(cluster, moment, prefix, ByteString.EMPTY, 1, patience);
          }
          return keys;
        };
    return (range, keysOnly) -> new BackupPages(index, range);
  }

  /** Indexes the newest moments in the background, unless that was done a short time ago. */
  void prepare(Cluster cluster) {
    Instant before = preparedAt.getOrDefault(cluster.name(), Instant.MIN);
    if (before.isBefore(cluster.clock().instant().minus(PREPARATION_INTERVAL))) {
      cluster
          .backupHealth()
          .filter(backup -> !backup.restorable().isEmpty())
          .flatMap(BackupHealth::lineage)
          .ifPresent(lineage -> preparer.execute(() -> indexNewest(cluster, lineage)));
    }
  }

  private void indexNewest(Cluster cluster, Lineage lineage) {
    preparedAt.put(cluster.name(), cluster.clock().instant());
    try {
      indexes.indexNewest(
          backup(cluster, lineage), cluster.config().rootPrefix(), LONGEST_PREPARATION);
    } catch (IOException | LodestoneException e) {
      LOG.atDebug()
          .setCause(e)
          .addKeyValue("cluster", cluster.name())
          .log("the moments are not prepared; their pages report why");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static MomentIndexes.Backup backup(Cluster cluster, Lineage lineage) {
    return new MomentIndexes.Backup(cluster.name(), cluster::repository, lineage, cluster.clock());
  }

  @Override
  public void close() {
    preparer.shutdownNow();
    threads.values().forEach(ExecutorService::shutdownNow);
    indexes.close();
  }
}
