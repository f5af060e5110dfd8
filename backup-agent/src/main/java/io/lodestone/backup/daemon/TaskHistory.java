package io.lodestone.backup.daemon;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.TaskRecord;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the times of a cluster's tasks in its repository, so that metrics survive a restart and a
 * takeover. A failure is logged, and the next successful task makes up for it. Confined to the
 * thread that runs the tasks.
 */
@NullMarked
final class TaskHistory {
  private static final Logger LOG = LoggerFactory.getLogger(TaskHistory.class);

  private final ClusterSettings plan;
  private final RepositoryOpener opener;
  private final ClusterMetrics metrics;
  private final Clock clock;

  private interface Work {
    void on(Repository repository, Lineage lineage) throws IOException;
  }

  TaskHistory(ClusterSettings plan, RepositoryOpener opener, ClusterMetrics metrics, Clock clock) {
    this.plan = plan;
    this.opener = opener;
    this.metrics = metrics;
    this.clock = clock;
  }

  /** Gives the metrics all that was recorded before this agent began to write. */
  void load() {
    attempt(
        (repository, lineage) -> {
          Optional<TaskRecord> stored = new CheckResults(repository.log(lineage)).tasks();
          // Builds up to 94ec5324 kept no record. A base that this agent has just stored ran no
          // task.
          if (stored.isEmpty() && metrics.basesStored() == 0 && isScheduled(ScheduledTask.BASE)) {
            LogTail.newestBase(repository.log(lineage))
                .ifPresent(at -> metrics.succeededEarlier(ScheduledTask.BASE, at, 0));
          }
          merge(repository, lineage, stored);
          RepositorySource.restoreSeconds(repository.forReport(), lineage)
              .ifPresent(metrics::predicted);
          if (isScheduled(ScheduledTask.INSPECT)) {
            new InspectionHistory(repository).newest(lineage, 1).forEach(metrics::inspectedEarlier);
          }
        });
  }

  /** Stores the times that the metrics have. */
  void save() {
    attempt(
        (repository, lineage) ->
            merge(repository, lineage, new CheckResults(repository.log(lineage)).tasks()));
  }

  private boolean isScheduled(ScheduledTask task) {
    return plan.schedules().containsKey(task);
  }

  private void merge(Repository repository, Lineage lineage, Optional<TaskRecord> stored)
      throws IOException {
    metrics.mergeTasks(stored.orElseGet(() -> new TaskRecord(clock.instant(), List.of())));
    // A setup or a person may have run a drill too.
    new DrillProofs(repository.log(lineage))
        .last()
        .ifPresent(
            proof ->
                metrics.succeededEarlier(ScheduledTask.DRILL, proof.provedAt(), proof.seconds()));
    Optional<TaskRecord> merged = metrics.taskRecord();
    if (!merged.equals(stored)) {
      new CheckResults(repository.log(lineage)).setTasks(merged.orElseThrow());
    }
  }

  private void attempt(Work work) {
    Optional<Lineage> lineage = metrics.lineage();
    try (ObjectStore store = opener.open()) {
      Repository repository = Repository.open(store, plan.repository().cipher());
      // A record must not bring back a lineage that somebody has deleted.
      if (lineage.isPresent() && repository.lineages().contains(lineage.get())) {
        work.on(repository, lineage.get());
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot read or record the times of the tasks");
    }
  }
}
