package io.lodestone.console.keys;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.Lineage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Lists the keys of a backup as a tree. A backup is ordered by revision, so the first level of a
 * moment takes a pass over it. That pass runs in the background, and leaves a {@link MomentIndex},
 * which serves the levels below it at once. Thread-safe.
 */
final class BackupTrees implements AutoCloseable {
  private static final int MOST_INDEXES = 3;
  private static final int PASSES_PER_CLUSTER = 2;

  /** A page that waits asks again within this time. If it has not, its pass yields to others. */
  private static final Duration ABANDONED = Duration.ofSeconds(3);

  private final Path spoolDirectory;

  @GuardedBy("this")
  private final List<Use> uses = new ArrayList<>();

  /** By the cluster's name, so that a slow repository delays no other. */
  @GuardedBy("this")
  private final Map<String, ExecutorService> threads = new HashMap<>();

  /** An index, and when it was last asked for. Guarded by the outer object. */
  private static final class Use {
    final String cluster;
    final Lineage lineage;
    final MomentIndex index;
    Instant askedAt;

    Use(String cluster, Lineage lineage, MomentIndex index, Instant askedAt) {
      this.cluster = cluster;
      this.lineage = lineage;
      this.index = index;
      this.askedAt = askedAt;
    }

    boolean covers(Cluster wanted, Moment moment, ByteString prefix) {
      return cluster.equals(wanted.name())
          && lineage.equals(moment.lineage())
          && index.covers(moment.revision(), prefix);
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
    Use use = use(cluster, moment, prefix);
    removeUnwanted(cluster.clock().instant()).forEach(unwanted -> unwanted.index.close());
    try {
      return new Listing(
          use.index.level(prefix, from, size, patience), use.index.keysRead(), false);
    } catch (IOException | RuntimeException e) {
      remove(use);
      throw e;
    }
  }

  /** Prefers an index that is complete, and starts a pass if there is none at all. */
  private Use use(Cluster cluster, Moment moment, ByteString prefix) throws IOException {
    BackupContents backup = cluster.repository().contents(moment.lineage(), spoolDirectory);
    Instant now = cluster.clock().instant();
    synchronized (this) {
      Optional<Use> known =
          uses.stream()
              .filter(use -> use.covers(cluster, moment, prefix))
              .max(Comparator.comparing(use -> use.index.hasEnded()));
      if (known.isPresent()) {
        known.get().askedAt = now;
        return known.get();
      }
      MomentIndex index = new MomentIndex(backup, moment.revision(), prefix, spoolDirectory);
      index.start(threads.computeIfAbsent(cluster.name(), any -> newThreads()));
      Use use = new Use(cluster.name(), moment.lineage(), index, now);
      uses.add(use);
      return use;
    }
  }

  private static ExecutorService newThreads() {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            PASSES_PER_CLUSTER,
            PASSES_PER_CLUSTER,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            new ThreadFactoryBuilder().setNameFormat("console-moment-%d").setDaemon(true).build());
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** Takes out the passes that nobody waits for, and the oldest indexes beyond the limit. */
  private synchronized List<Use> removeUnwanted(Instant now) {
    List<Use> unwanted = new ArrayList<>();
    int complete = 0;
    uses.sort(Comparator.<Use, Instant>comparing(use -> use.askedAt).reversed());
    for (Use use : uses) {
      boolean abandoned = use.askedAt.plus(ABANDONED).isBefore(now);
      if (use.index.hasEnded() ? ++complete > MOST_INDEXES : abandoned) {
        unwanted.add(use);
      }
    }
    uses.removeAll(unwanted);
    return unwanted;
  }

  /** Forgets a pass that has failed, so that the next request tries again. */
  private void remove(Use failed) {
    synchronized (this) {
      uses.remove(failed);
    }
    failed.index.close();
  }

  @Override
  public synchronized void close() {
    threads.values().forEach(ExecutorService::shutdownNow);
    uses.forEach(use -> use.index.close());
    uses.clear();
  }
}
