package io.lodestone.operator.restore;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.concurrent.Backoff;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.job.JobChannel;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in the Job of a restore. Tries until it has succeeded, and reports why an attempt has
 * failed.
 */
public record RestoreWorker(JobChannel job) {
  /** The argument of {@code lodestone operator worker}. */
  static final String KIND = "restore";

  /** The reason for a failure that has no reason of its own. */
  static final String FAILED = "RestoreFailed";

  private static final Logger LOG = LoggerFactory.getLogger(RestoreWorker.class);

  /** Returns once the restore is complete or cannot succeed, and the operator can know that. */
  public void run() throws InterruptedException {
    run(WorkerMounts.OF_POD);
  }

  void run(WorkerMounts mounts) throws InterruptedException {
    RestoreProgress progress =
        job.lastReport(RestoreProgress.class).orElseGet(RestoreProgress::new);
    Backoff backoff = Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(2));
    while (true) {
      if (!progress.complete && !progress.hopeless) {
        attempt(progress, mounts);
      }
      if (job.tryReport(progress) && (progress.complete || progress.hopeless)) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(backoff.next().toMillis());
    }
  }

  private void attempt(RestoreProgress progress, WorkerMounts mounts) throws InterruptedException {
    try (ScratchDirectory work = ScratchDirectory.create(KIND)) {
      progress.staged = false;
      RestoreTask task = job.task(RestoreTask.class);
      RepositorySettings settings = task.repository().toRepository(mounts.secrets());
      RestoreSource backup =
          RestorePoints.source(settings)
              .withLineage(task.point().lineage())
              .endingAt(task.point().revision() + task.point().leftOutRevisions())
              .endingAllLeases(task.point().endAllLeases().orElse(false))
              .withoutRecording();
      Restore restore = Restore.from(backup).at(task.point().revision());
      new RestoreAttempt(job, progress, restore, mounts, work.path()).run(task);
      progress.percent = 100;
      progress.failure = Optional.empty();
      progress.complete = true;
      LOG.atInfo().addKeyValue("revision", task.point().revision()).log("the restore is complete");
    } catch (IOException
        | LodestoneException
        | UncheckedIOException
        | KubernetesClientException e) {
      progress.failure = Optional.of(assess(e, mounts));
      LOG.atWarn()
          .addKeyValue("reason", progress.failure.get().message())
          .log(
              progress.hopeless ? "the restore has failed" : "an attempt has failed; trying again");
    }
  }

  private static Assessment assess(Exception failure, WorkerMounts mounts) {
    return Throwables.getCausalChain(failure).stream()
        .flatMap(
            cause ->
                cause instanceof AccessDeniedException denied
                    ? Stream.ofNullable(denied.getFile())
                    : Stream.empty())
        .map(Path::of)
        .flatMap(
            file ->
                Stream.of(mounts.volume(), mounts.walVolume())
                    .filter(file::startsWith)
                    .map(volume -> volume.relativize(file)))
        .findFirst()
        .map(
            file ->
                Assessment.no(
                    RestoreProgress.VOLUME_NOT_ACCESSIBLE,
                    "the Job's user has no access to /"
                        + file
                        + " in its volume; if that is another user's data and you no longer need it,"
                        + " delete the claims and the restore will continue. New volumes that only root"
                        + " can write need an fsGroup in the members' pods"))
        .orElseGet(() -> Assessment.failure(FAILED, failure));
  }
}
