package io.lodestone.console.keys;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the keys of a backup as a tree. A backup is ordered by revision, so that takes a pass over
 * it. The pass runs in the background, and fills a {@link MomentIndex}, which serves all levels of
 * that moment and of those around it at once. Thread-safe.
 */
final class BackupTrees implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupTrees.class);
  private static final int MOST_INDEXES = 4;
  private static final int PASSES_PER_CLUSTER = 2;

  /** A page that waits asks again within this time. If it has not, its pass pauses. */
  private static final Duration ABANDONED = Duration.ofSeconds(3);

  /** These two bound what is read from a repository before anybody has chosen a moment. */
  private static final Duration LONGEST_PREPARATION = Duration.ofSeconds(15);

  private static final Duration PREPARATION_INTERVAL = Duration.ofHours(1);

  private final Path spoolDirectory;

  /** One for all clusters. Only the cluster that was opened last waits for it. */
  private final ExecutorService preparer =
      BackgroundThreads.droppingOldest(Threads.daemons("console-moment-ahead"), 1);

  /** By the cluster's name. */
  private final Map<String, Instant> preparedAt = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final List<Use> uses = new ArrayList<>();

  /** By the cluster's name, so that a slow repository delays no other. */
  private final Map<String, ExecutorService> threads = new ConcurrentHashMap<>();

  /** An index, and when it was last asked for. Guarded by the outer object. */
  private static final class Use {
    final String cluster;
    final Lineage lineage;
    final MomentIndex index;
    Instant askedAt;

    Use(Cluster cluster, Lineage lineage, MomentIndex index) {
      this.cluster = cluster.name();
      this.lineage = lineage;
      this.index = index;
      this.askedAt = cluster.clock().instant();
    }
  }

  BackupTrees(Path spoolDirectory) {
    this.spoolDirectory = spoolDirectory;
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
    Optional<Use> ready =
        find(cluster, moment.lineage(), index -> index.has(moment.revision(), prefix));
    if (ready.isPresent()) {
      return list(ready.get(), moment, prefix, from, size);
    }
    BackupState state = contents(cluster, moment.lineage()).at(moment.revision());
    Use use = use(cluster, moment.lineage(), state, prefix);
    ExecutorService thread =
        threads.computeIfAbsent(
            cluster.name(),
            any ->
                BackgroundThreads.queueing(
                    Threads.numberedDaemons("console-moment"), PASSES_PER_CLUSTER));
    await(use, use.index.extendTo(state, ABANDONED, thread), patience);
    return list(use, moment, prefix, from, size);
  }

  private Listing list(Use use, Moment moment, ByteString prefix, ByteString from, int size)
      throws IOException {
    try {
      return use.index.level(moment.revision(), prefix, from, size);
    } catch (IOException e) {
      forget(use);
      throw e;
    }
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
      BackupState newest = contents(cluster, lineage).newest();
      Use use = use(cluster, lineage, newest, cluster.config().rootPrefix());
      await(use, use.index.extendTo(newest, LONGEST_PREPARATION, Runnable::run), Duration.ZERO);
    } catch (IOException | LodestoneException e) {
      LOG.atDebug()
          .setCause(e)
          .addKeyValue("cluster", cluster.name())
          .log("the moments are not prepared; their pages report why");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private BackupContents contents(Cluster cluster, Lineage lineage) throws IOException {
    return cluster.repository().contents(lineage, spoolDirectory);
  }

  private synchronized Optional<Use> find(
      Cluster cluster, Lineage lineage, Predicate<MomentIndex> fits) {
    Optional<Use> found =
        uses.stream()
            .filter(use -> use.cluster.equals(cluster.name()) && use.lineage.equals(lineage))
            .filter(use -> fits.test(use.index))
            .findFirst();
    found.ifPresent(use -> use.askedAt = cluster.clock().instant());
    return found;
  }

  /** An index that can reach a state, or else a new one. */
  private Use use(Cluster cluster, Lineage lineage, BackupState state, ByteString prefix) {
    Use use;
    List<Use> surplus;
    synchronized (this) {
      use =
          find(cluster, lineage, index -> index.canReach(state, prefix))
              .orElseGet(() -> add(cluster, lineage, state, prefix));
      surplus = removeSurplus(cluster.clock().instant());
    }
    surplus.forEach(old -> old.index.close());
    return use;
  }

  @GuardedBy("this")
  private Use add(Cluster cluster, Lineage lineage, BackupState state, ByteString prefix) {
    Use use =
        new Use(cluster, lineage, new MomentIndex(state, prefix, spoolDirectory, cluster.clock()));
    uses.add(use);
    return use;
  }

  /** Takes out the oldest indexes beyond the limit, except those that somebody waits for. */
  @GuardedBy("this")
  private List<Use> removeSurplus(Instant now) {
    uses.sort(Comparator.<Use, Instant>comparing(use -> use.askedAt).reversed());
    List<Use> surplus =
        uses.stream()
            .skip(MOST_INDEXES)
            .filter(use -> use.askedAt.plus(ABANDONED).isBefore(now))
            .toList();
    uses.removeAll(surplus);
    return surplus;
  }

  /** Throws what the pass has thrown. */
  private void await(Use use, Future<?> pass, Duration patience)
      throws IOException, InterruptedException {
    try {
      pass.get(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | CancellationException e) {
      LOG.atTrace().log("the page shows the progress instead");
    } catch (ExecutionException e) {
      forget(use);
      Throwables.throwIfUnchecked(e.getCause());
      throw (IOException) e.getCause();
    }
  }

  /** Drops an index that has failed, so that the next request tries again. */
  private void forget(Use failed) {
    synchronized (this) {
      uses.remove(failed);
    }
    failed.index.close();
  }

  @Override
  public synchronized void close() {
    preparer.shutdownNow();
    threads.values().forEach(ExecutorService::shutdownNow);
    uses.forEach(use -> use.index.close());
    uses.clear();
  }
}
