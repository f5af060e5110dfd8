package io.lodestone.operator.migration;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Backoff;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdMigrationSpec;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.job.JobChannel;
import io.lodestone.operator.restore.WorkerMounts;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in the Job of a migration. Starts attempts until the migration is over, passes the steps of
 * the spec to them, and reports. Without the API server an attempt goes on, but takes no new step.
 *
 * <p>Confined to one thread, except for {@link #stop}.
 */
public final class MigrationWorker {
  /** The argument of {@code lodestone operator worker}. */
  static final String KIND = "migration";

  private static final Logger LOG = LoggerFactory.getLogger(MigrationWorker.class);

  private static final long TICK_MILLIS = 500;

  private final JobChannel job;
  private final WorkerMounts mounts;
  private final MigrationDirectory directory;
  private final Backoff backoff = Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));
  private final CountDownLatch stopped = new CountDownLatch(1);

  private Optional<Run> run = Optional.empty();
  private Optional<WorkerReport> reported = Optional.empty();
  private List<String> plan = List.of();
  private long nextAttemptNanos = System.nanoTime();
  private long generation;
  private Optional<Future<Boolean>> rollback = Optional.empty();
  private boolean ended;
  private boolean awaitsSeed;

  /** The result of the last attempt, until another one gets somewhere or the spec changes. */
  private Optional<Assessment> result = Optional.empty();

  /**
   * Each rollback stops the writers, so one that has failed is not repeated until the spec changes.
   */
  private Optional<Assessment> failedRollback = Optional.empty();

  /** Why the clients' Service does not lead to the side that takes the writes. */
  private Optional<Assessment> misrouted = Optional.empty();

  /**
   * @param phases how many phases the journal had before
   */
  private record Run(MigrationAttempt attempt, Future<Boolean> over, int phases) {}

  public MigrationWorker(JobChannel job) {
    this(job, WorkerMounts.OF_POD);
  }

  MigrationWorker(JobChannel job, WorkerMounts mounts) {
    this.job = job;
    this.mounts = mounts;
    this.directory = new MigrationDirectory(folder(mounts));
  }

  /** Returns where the journal is. */
  static Path folder(WorkerMounts mounts) {
    return mounts.volume().resolve(KIND);
  }

  /** Returns true once the migration is over and reported, and false if it was stopped before. */
  public boolean run() throws IOException, InterruptedException {
    PrivateFiles.createDirectories(folder(mounts));
    MigrationTask task = job.task(MigrationTask.class);
    do {
      try {
        MigrationResource resource =
            job.client().resources(MigrationResource.class).withName(task.resource()).get();
        if (resource == null || !resource.getMetadata().getUid().equals(task.uid())) {
          break;
        }
        tick(resource, task);
        if (ended) {
          return true;
        }
      } catch (KubernetesClientException e) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("the API server is not responding");
      }
    } while (!stopped.await(TICK_MILLIS, TimeUnit.MILLISECONDS));
    if (run.isPresent()) {
      run.get().attempt().stop();
      collect(run.get());
    }
    return false;
  }

  /** Makes {@link #run} return soon. From any thread. */
  public void stop() {
    stopped.countDown();
  }

  private void tick(MigrationResource resource, MigrationTask task)
      throws IOException, InterruptedException {
    if (run.isPresent() && run.get().over().isDone()) {
      collect(run.get());
    }
    if (generation != resource.getMetadata().getGeneration()) {
      generation = resource.getMetadata().getGeneration();
      result = Optional.empty();
      failedRollback = Optional.empty();
      retryAtOnce();
    }
    MigrationView view = MigrationView.read(resource, directory);
    checkRoute(view.liveRoute(new ServiceSwitch(job.client(), resource.getSpec(), task)));
    try {
      if (run.isPresent()) {
        steer(run.get(), view);
      } else if (view.isBlockedBySeed()) {
        result = Optional.empty();
        retryAtOnce();
      } else if (!ended && System.nanoTime() - nextAttemptNanos >= 0) {
        MigrationAttempt attempt =
            new MigrationAttempt(
                job.client(), resource.getSpec(), job.task(MigrationTask.class), mounts);
        run = Optional.of(new Run(attempt, attempt.start(view), view.journal().phases().size()));
      }
    } catch (LodestoneException | KubernetesClientException e) {
      result = Optional.of(Assessment.failure(Assessment.RETRYING, e));
    }
    report(view);
  }

  private void checkRoute(Optional<ServiceRoute> live) {
    try {
      live.ifPresent(ServiceRoute::requireSelected);
    } catch (ConditionException e) {
      misrouted = Optional.of(Assessment.failure(Assessment.RETRYING, e));
      return;
    }
    if (misrouted.isPresent()) {
      misrouted = Optional.empty();
      result = Optional.empty();
      retryAtOnce();
    }
  }

  private void retryAtOnce() {
    nextAttemptNanos = System.nanoTime();
    backoff.reset();
  }

  private void steer(Run current, MigrationView view) throws IOException, InterruptedException {
    plan = current.attempt().plan().isEmpty() ? plan : current.attempt().plan();
    if (view.journal().phases().size() > current.phases() && !view.isIn(Phase.PREFLIGHT)) {
      result = Optional.empty();
    }
    EtcdMigrationSpec spec = view.resource().getSpec();
    current.attempt().accept(spec);
    collectRollback();
    boolean rollsBack =
        view.asksFor(MigrationRequest.ROLLBACK) || view.asksFor(MigrationRequest.MERGE);
    boolean finishWouldBeRefused = view.asksFor(MigrationRequest.FINISH) && misrouted.isPresent();
    if (failedRollback.isPresent() && view.resource().isMarkedForDeletion()) {
      current.attempt().ask(MigrationRequest.FORCE_FINISH, spec);
    } else if (!rollsBack && view.request().isPresent() && !finishWouldBeRefused) {
      current.attempt().ask(view.request().get(), spec);
    } else if (rollsBack
        && failedRollback.isEmpty()
        && rollback.isEmpty()
        && view.activity().isPresent()) {
      rollback = view.request().map(request -> current.attempt().requestRollback(request, spec));
    }
  }

  private void collectRollback() throws InterruptedException {
    if (rollback.filter(Future::isDone).isEmpty()) {
      return;
    }
    try {
      boolean unused = rollback.get().get();
    } catch (ExecutionException e) {
      failedRollback =
          Optional.of(
              Assessment.no(
                  "RollbackFailed",
                  "set rollback to false to stay or before retrying, or set merge to roll back key"
                      + " by key: "
                      + (e.getCause() instanceof ConditionException refused
                          ? refused.getMessage() + "; " + refused.hint()
                          : e.getCause().getMessage())));
    }
    rollback = Optional.empty();
  }

  private void collect(Run finished) throws IOException, InterruptedException {
    run = Optional.empty();
    plan = finished.attempt().plan().isEmpty() ? plan : finished.attempt().plan();
    awaitsSeed = finished.attempt().awaitsSeed();
    nextAttemptNanos = System.nanoTime() + backoff.next().toNanos();
    try {
      ended = finished.over().get();
      result =
          Optional.of(
              awaitsSeed
                  ? Assessment.no(
                      VolumeSeeding.SEEDING,
                      "waiting for the operator to write the destination's volumes; if that lasts, update the CRDs")
                  : Assessment.yes(
                      "Planned", "the migration can succeed; set dryRun to false to start"));
    } catch (ExecutionException e) {
      MigrationState state = MigrationState.of(directory.entriesIfBegun());
      ended = state.outcome().equals(Optional.of(MigrationOutcome.ABORTED));
      result = Optional.of(Assessment.failure(Assessment.RETRYING, e.getCause()));
      LOG.atWarn().addKeyValue("reason", result.get().message()).log("an attempt has ended");
    }
  }

  private void report(MigrationView view) {
    Optional<String> phase =
        ended ? Optional.of(view.outcome().name()) : view.state().phase().map(Phase::name);
    Assessment ready =
        ended
            ? view.ended()
            : misrouted.or(() -> failedRollback).or(() -> result).orElseGet(view::running);
    WorkerReport report =
        new WorkerReport(generation, ready, plan, phase.map(view::progress), ended, awaitsSeed);
    if (!reported.equals(Optional.of(report))) {
      job.report(report);
      reported = Optional.of(report);
    }
  }
}
