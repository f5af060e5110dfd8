package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.SnapshotComparison;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.SnapshotComparator;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares each new snapshot with the backup before it, on a thread of its own, so that the backup
 * never waits. A comparison that fails is repeated; one that is cut short is left to the next
 * agent. Thread-safe.
 */
final class SnapshotComparisonScheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotComparisonScheduler.class);
  private static final int ATTEMPTS = 3;
  private static final Duration RETRY_PAUSE = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  /** Static, since all clusters of an agent share one heap, and often one schedule. */
  private static final Semaphore ONE_AT_A_TIME = new Semaphore(1, true);

  private final Repository repository;
  private final Optional<Path> spoolDirectory;
  private final Clock clock;
  private final Runnable onResult;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1, BulkWork.threads("agent-compare"), new ThreadPoolExecutor.DiscardPolicy());

  /**
   * @param spoolDirectory empty to compare nothing
   * @param onResult runs when a result is recorded
   */
  SnapshotComparisonScheduler(
      Repository repository, Optional<Path> spoolDirectory, Clock clock, Runnable onResult) {
    this.repository = repository;
    this.spoolDirectory = spoolDirectory;
    this.clock = clock;
    this.onResult = onResult;
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Compares the newest snapshot of {@code lineage}, unless that was done. Returns at once. */
  void compareSoon(Lineage lineage) {
    spoolDirectory.ifPresent(directory -> thread.execute(() -> attempt(lineage, directory, 1)));
  }

  private void attempt(Lineage lineage, Path directory, int attempt) {
    try {
      compare(lineage, directory);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot compare the backup with the new snapshot");
      }
      if (attempt < ATTEMPTS) {
        Future<?> unused =
            thread.schedule(
                () -> attempt(lineage, directory, attempt + 1),
                RETRY_PAUSE.toSeconds(),
                TimeUnit.SECONDS);
      }
    }
  }

  private void compare(Lineage lineage, Path directory) throws IOException, InterruptedException {
    Optional<SnapshotComparison> result;
    ONE_AT_A_TIME.acquire();
    try {
      result = new SnapshotComparator(repository.log(lineage), directory, clock).compareNewest();
    } finally {
      ONE_AT_A_TIME.release();
    }
    if (result.isPresent()) {
      LOG.atInfo()
          .addKeyValue("revision", result.get().revision())
          .addKeyValue("equal", result.get().difference().isEmpty())
          .log("compared the backup with the new snapshot");
      onResult.run();
    }
  }

  /** Waits for the comparisons that are due, unless the agent is stopped. */
  void finish(BooleanSupplier isStopped) throws InterruptedException {
    thread.shutdown();
    boolean finished = false;
    while (!finished && !isStopped.getAsBoolean()) {
      finished = thread.awaitTermination(POLL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Interrupts a comparison, and lets it delete its files. */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      boolean unused = thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
