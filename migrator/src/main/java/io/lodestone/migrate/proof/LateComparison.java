package io.lodestone.migrate.proof;

import io.lodestone.api.LodestoneException;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the HashKV of the cutover's revision after the clients have moved, if only running
 * digests were compared before. It halts no member. Confined to the migration's thread.
 */
public final class LateComparison implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LateComparison.class);

  private final Journal journal;
  private final Optional<BackgroundTask<Optional<ComparisonResult>>> task;

  private LateComparison(
      Journal journal, Optional<BackgroundTask<Optional<ComparisonResult>>> task) {
    this.journal = journal;
    this.task = task;
  }

  /** Begins it, unless it is not needed, or an earlier run has reported its result. */
  public static LateComparison start(MigrationContext migration, long last) throws IOException {
    Journal journal = migration.tracker().journal();
    if (!MigrationReport.of(journal.entries()).proof().equals(Optional.of(RunningProof.NAME))) {
      return new LateComparison(journal, Optional.empty());
    }

    ClusterComparison comparison = migration.comparison();
    return new LateComparison(
        journal,
        Optional.of(
            BackgroundTask.start(
                "migrate-compare", () -> comparison.keysWithoutHalting(last, last))));
  }

  public boolean isDone() {
    return task.map(BackgroundTask::isDone).orElse(true);
  }

  /** Records the result. Fails if both sides differ; only warns if they could not be compared. */
  public void finish() throws IOException, InterruptedException {
    Optional<ComparisonResult> found = task.isPresent() ? result(task.get()) : Optional.empty();
    if (found.isEmpty()) {
      return;
    }
    if (found.get().equal()) {
      journal.record(
          Event.PROVED,
          Map.of(
              "proof",
              found.get().proof().name(),
              "compactRevision",
              Long.toString(found.get().compactRevision())));
      return;
    }
    String message =
        "the clients have moved, but source and destination differ at revision "
            + found.get().revision()
            + ": "
            + found.get().shown();
    journal.record(Event.DIFFERED, Map.of("message", message));
    throw new VerificationException(
            message,
            "find the member that differs, replace it, and run the migration again to complete it")
        .remediedBy(MigrationRemedy.VERIFY);
  }

  private static Optional<ComparisonResult> result(
      BackgroundTask<Optional<ComparisonResult>> running) throws IOException, InterruptedException {
    String reason = "the destination has compacted that revision";
    try {
      Optional<ComparisonResult> result = running.result();
      if (result.isPresent()) {
        return result;
      }
    } catch (LodestoneException e) {
      reason = String.valueOf(e.getMessage());
    }
    LOG.atWarn()
        .addKeyValue("reason", reason)
        .log("HashKV was not compared at the cutover revision; only the running digests verify it");
    return Optional.empty();
  }

  @Override
  public void close() {
    task.ifPresent(BackgroundTask::close);
  }
}
