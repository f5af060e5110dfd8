package io.lodestone.console.keys;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.lodestone.api.FailureText;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.deletions.DeletionHistory;
import io.lodestone.repository.deletions.DeletionIncident;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for the mass deletions of lineages in the background, by the rule of {@link
 * DeletionHistory}, and keeps the results for later requests. Thread-safe.
 */
@NullMarked
final class MassDeletionSearch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MassDeletionSearch.class);
  private static final long MOST_REVISIONS = 200_000;
  private static final long WAIT_MILLIS = 300;

  /** A search is repeated only after this multiple of the time that it took. */
  private static final int PAUSE_FACTOR = 20;

  private final ExecutorService thread =
      BackgroundThreads.queueing(Threads.daemons("console-deletions"), 1);
  private final Cache<Backup, CompletableFuture<Result>> searches =
      CacheBuilder.newBuilder().maximumSize(100).build();

  private record Backup(String cluster, Lineage lineage) {}

  private record Result(List<DeletionIncident> found, long revision, long validUntilNanos) {
    boolean isOutdated(long newest) {
      return newest != revision && System.nanoTime() - validUntilNanos > 0;
    }
  }

  /** Returns what was found; empty while the search goes on. */
  Optional<List<DeletionIncident>> find(Cluster cluster, Lineage lineage, long newest) {
    CompletableFuture<Result> search =
        searches
            .asMap()
            .compute(
                new Backup(cluster.name(), lineage),
                (backup, last) ->
                    last == null || (last.isDone() && last.join().isOutdated(newest))
                        ? CompletableFuture.supplyAsync(
                            () -> search(cluster, lineage, newest), thread)
                        : last);
    return search
        .thenApply(result -> Optional.of(result.found()))
        .completeOnTimeout(Optional.empty(), WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  private static Result search(Cluster cluster, Lineage lineage, long newest) {
    long began = System.nanoTime();
    List<DeletionIncident> found = List.of();
    long searched = 0;
    try {
      found =
          new DeletionHistory(cluster.repository(), lineage)
              .find(newest - MOST_REVISIONS).stream().map(DeletionHistory.Found::incident).toList();
      searched = newest;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("cluster", cluster.name())
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot search the backup for mass deletions");
    }
    return new Result(found, searched, began + (System.nanoTime() - began) * PAUSE_FACTOR);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
