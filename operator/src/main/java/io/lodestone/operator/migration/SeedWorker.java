package io.lodestone.operator.migration;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Backoff;
import io.lodestone.migrate.NewEtcdDirectories;
import io.lodestone.migrate.seed.EmptyMember;
import io.lodestone.migrate.seed.MemberSeed;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.job.JobChannel;
import io.lodestone.operator.migration.SeedReport.State;
import io.lodestone.operator.restore.WorkerMounts;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in the Job that seeds one volume of a migration's destination. It reports staged data only
 * once they are durable, so the swap never needs the source again. Confined to one thread.
 */
@NullMarked
public final class SeedWorker {
  /** The argument of {@code lodestone operator worker}. */
  static final String KIND = "seed";

  private static final Logger LOG = LoggerFactory.getLogger(SeedWorker.class);
  private static final Duration POLL = Duration.ofMillis(500);

  private final JobChannel job;
  private final WorkerMounts mounts;
  private SeedReport report = SeedReport.NONE;

  public SeedWorker(JobChannel job) {
    this(job, WorkerMounts.OF_POD);
  }

  SeedWorker(JobChannel job, WorkerMounts mounts) {
    this.job = job;
    this.mounts = mounts;
  }

  /** Returns once the seed is installed and reported, or the operator has given it up. */
  public void run() throws InterruptedException {
    report = job.lastReport(SeedReport.class).orElse(SeedReport.NONE);
    SeedReport stored = report;
    Backoff backoff = Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(30));
    boolean cancelled = false;
    while (!cancelled && stored.state() != State.INSTALLED) {
      Duration pause = POLL;
      try {
        cancelled = job.isCancelled();
        SeedTask task = job.task(SeedTask.class);
        if (cancelled) {
          replacement(task).unstage();
        } else if (report.state() != State.INSTALLED) {
          advance(task);
        }
      } catch (IOException
          | LodestoneException
          | UncheckedIOException
          | KubernetesClientException e) {
        Assessment cause = Assessment.failure("VolumeNotWritten", e);
        LOG.atWarn().addKeyValue("reason", cause.message()).log("a step of the seed has failed");
        report = report.withFailure(cause);
        pause = backoff.next();
      }
      if (!report.equals(stored) && job.tryReport(report)) {
        stored = report;
      }
      TimeUnit.MILLISECONDS.sleep(pause.toMillis());
    }
  }

  private void advance(SeedTask task) throws IOException, InterruptedException {
    if (task.permit().isPresent()) {
      task.permit().get().requireStillStopped(job);
      replacement(task).install();
      report = SeedReport.of(task.round(), State.INSTALLED);
    } else if (task.round() > report.round()) {
      report = stage(task);
    }
  }

  private SeedReport stage(SeedTask task) throws IOException, InterruptedException {
    DataReplacement data = replacement(task);
    data.unstage();
    Optional<EmptyMember> old =
        EmptyMember.read(mounts.resolve(task.dataDir()), task.walDir().map(mounts::resolve));
    if (old.isEmpty()) {
      return SeedReport.of(task.round(), State.NOT_EMPTY);
    }
    List<String> fingerprint = new ArrayList<>();
    data.stage(
        staged ->
            write(task, old.get(), staged.data(), staged.separateWal())
                .ifPresent(fingerprint::add));
    return new SeedReport(
        task.round(),
        fingerprint.isEmpty() ? State.OUTDATED : State.STAGED,
        fingerprint.stream().findAny(),
        Optional.empty());
  }

  private Optional<String> write(SeedTask task, EmptyMember old, Path staged, Optional<Path> wal)
      throws IOException, InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.create(KIND)) {
      Optional<String> fingerprint =
          new MemberSeed(task.point(), old)
              .write(
                  task.source().toCluster(mounts.secrets()),
                  new NewEtcdDirectories(
                      task.cluster(),
                      Map.of(task.member().name(), staged),
                      wal.map(log -> Map.of(task.member().name(), log)).orElse(Map.of())),
                  scratch.path());
      if (fingerprint.isPresent() && task.bitnamiScripts()) {
        BitnamiScripts.writeMemberId(staged, task.cluster().memberId(task.member()));
      }
      return fingerprint;
    }
  }

  private DataReplacement replacement(SeedTask task) {
    return mounts.replacement(task.dataDir(), task.walDir(), task.replacement());
  }
}
