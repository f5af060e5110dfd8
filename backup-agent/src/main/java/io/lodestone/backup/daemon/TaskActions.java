package io.lodestone.backup.daemon;

import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Outcome;
import io.lodestone.api.Quantities;
import io.lodestone.api.Shortfall;
import io.lodestone.backup.Backup;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.backup.SourceHashRecorder;
import io.lodestone.backup.SourceKeyReader;
import io.lodestone.backup.TooLargeToHashException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.copy.RepositoryCopy;
import io.lodestone.repository.copy.RepositoryCopyReport;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.maintenance.CompactBackup;
import io.lodestone.repository.maintenance.ExpireBackup;
import io.lodestone.repository.maintenance.SynthesizeBase;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.retention.CompactionReport;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.restore.drill.DrillReport;
import io.lodestone.restore.drill.RepositoryDrill;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the scheduled tasks of one cluster, such as compaction or a restore drill. Confined
 * to the thread that runs these tasks.
 */
final class TaskActions {
  private static final Logger LOG = LoggerFactory.getLogger(TaskActions.class);

  private static final int COPIES_AT_A_TIME = 2;

  private final ClusterSettings plan;
  private final Supplier<ClientOptions> source;
  private final WriterIdentity holder;
  private final RepositoryOpener door;
  private final Path workDirectory;
  private final ClusterMetrics metrics;
  private final Clock clock;
  private final ThresholdReclaim reclaim;

  /**
   * @param holder names this agent to agents that find the copy
   * @param workDirectory for restored drills and temporary files
   * @param clock decides what has expired
   */
  TaskActions(
      ClusterSettings plan,
      Supplier<ClientOptions> source,
      WriterIdentity holder,
      RepositoryOpener door,
      Path workDirectory,
      ClusterMetrics metrics,
      Clock clock) {
    this.plan = plan;
    this.source = source;
    this.holder = holder;
    this.door = door;
    this.workDirectory = workDirectory;
    this.metrics = metrics;
    this.clock = clock;
    this.reclaim = new ThresholdReclaim(plan, source, door, clock);
  }

  /**
   * Runs a task to its end. Fails with a reason and a hint if that is not possible.
   *
   * @param backup writes the backup log of {@code clusterId}
   * @return false if the task had nothing to do
   */
  boolean perform(ScheduledTask task, long clusterId, Backup backup)
      throws IOException, InterruptedException {
    if (task == ScheduledTask.RECLAIM) {
      return reclaim.run();
    }
    try {
      run(task, clusterId, backup);
      return true;
    } finally {
      if (task != ScheduledTask.BASE && task != ScheduledTask.DEFRAGMENT) {
        backup.requestAudit(); // The task may have found damage, or have refuted it.
      }
    }
  }

  /** Fails as the task would if one of its repositories cannot be opened. Reads no parts. */
  void requireRepositories(ScheduledTask task) throws IOException {
    try (Repository repository = open()) {
      if (task == ScheduledTask.COPY) {
        try (ObjectStore copy = door.openCopy()) {
          plan.encryption().requireForCopy(repository, copy);
          Repository unused = Repository.openOrCreate(copy, plan.repository().cipher());
        }
      }
    }
  }

  private void run(ScheduledTask task, long clusterId, Backup backup)
      throws IOException, InterruptedException {
    switch (task) {
      case BASE -> base(backup);
      case SYNTHESIZE -> synthesize(clusterId, backup);
      case COMPACT -> compact(clusterId);
      case EXPIRE -> expire(clusterId);
      case VERIFY -> verify(clusterId);
      case DRILL -> drill(clusterId);
      case COPY -> copy(clusterId);
      case DEFRAGMENT -> defragment();
      case RECLAIM, INSPECT -> throw new IllegalArgumentException("another class runs " + task);
    }
  }

  private static void base(Backup backup) throws InterruptedException {
    boolean unused = made(backup.requestBase());
  }

  private void synthesize(long clusterId, Backup backup) throws IOException, InterruptedException {
    try (Repository repository = open()) {
      boolean made =
          new SynthesizeBase(
                  repository,
                  newest(repository, clusterId),
                  () -> made(backup.requestSynthesis(workDirectory)))
              .run(Consent.NONE)
              .requireComplete();
      LOG.atInfo()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("made", made)
          .log("synthesized a base from the log");
    }
  }

  private static boolean made(Future<Boolean> base) throws InterruptedException {
    try {
      return base.get();
    } catch (ExecutionException e) {
      throw new LodestoneException(
          "no base was created: " + e.getCause().getMessage(),
          e.getCause() instanceof LodestoneException known
              ? known.hint()
              : "the agent's log has the details",
          e.getCause());
    }
  }

  /** Copies all timelines of the cluster. The older ones are usually copied already. */
  private void copy(long clusterId) throws IOException, InterruptedException {
    try (Repository repository = open();
        ObjectStore store = door.openCopy()) {
      plan.encryption().requireForCopy(repository, store);
      Lineage newest = newest(repository, clusterId);
      Outcome<RepositoryCopy.Result> outcome =
          new RepositoryCopy(
                  repository,
                  repository.lineages().stream()
                      .filter(one -> one.clusterId() == clusterId)
                      .toList(),
                  store,
                  plan.copyTo().orElseThrow().address(),
                  plan.encryption().rule(),
                  new RepositoryCopySettings(holder, COPIES_AT_A_TIME, plan.writer(), bytes -> {}))
              .run(plan.encryption().consent());
      outcome.result().copied().forEach(this::logCopy);
      LodestoneException damage = outcome.result().damaged().get(newest);
      if (damage != null) {
        throw damage;
      }
      // A timeline that was left because of damage stays so, and must not fail every later copy.
      for (Shortfall shortfall : outcome.shortfalls()) {
        LOG.atWarn()
            .addKeyValue("cluster", plan.name())
            .addKeyValue("reason", shortfall.description())
            .log("an earlier lineage is damaged, and is copied only up to the damage");
      }
    }
  }

  private void logCopy(Lineage lineage, RepositoryCopyReport done) {
    LOG.atInfo()
        .addKeyValue("cluster", plan.name())
        .addKeyValue("lineage", lineage)
        .addKeyValue("objects", done.objects())
        .addKeyValue("bytes", done.bytes())
        .addKeyValue("revision", done.revision())
        .log("copied");
  }

  private Repository open() throws IOException {
    ObjectStore store = door.open();
    boolean opened = false;
    try {
      Repository repository = Repository.open(store, plan.repository().cipher());
      opened = true;
      return repository;
    } finally {
      if (!opened) {
        store.close();
      }
    }
  }

  private static Lineage newest(Repository repository, long clusterId) throws IOException {
    return repository
        .newest(clusterId)
        .orElseThrow(
            () ->
                new LodestoneException(
                    "the repository no longer has a backup of the cluster",
                    "it was deleted; the agent starts a new one when it restarts"));
  }

  private void compact(long clusterId) throws IOException, InterruptedException {
    try (Repository repository = open()) {
      Lineage lineage = newest(repository, clusterId);
      CompactionReport done =
          new CompactBackup(repository, lineage, plan.writer()).run(Consent.NONE).requireComplete();
      LOG.atInfo()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("merged", done.merged())
          .addKeyValue("written", done.written())
          .addKeyValue("deleted", done.deleted())
          .log("compacted the log");
      predict(repository, lineage);
    }
  }

  void expire(long clusterId) throws IOException, InterruptedException {
    plan.retention().requireSafe();
    try (Repository repository = open()) {
      Lineage current = newest(repository, clusterId);
      RetentionPolicy keep = plan.keep().orElseThrow();
      Outcome<List<ExpiryReport>> outcome =
          new ExpireBackup(repository, current, keep, plan.expiresPredecessors(), clock)
              .run(Consent.NONE);
      outcome.result().forEach(this::report);
      outcome.requireComplete();
    }
  }

  private void report(ExpiryReport done) {
    LOG.atInfo()
        .addKeyValue("cluster", plan.name())
        .addKeyValue("lineage", done.plan().lineage())
        .addKeyValue("objects", done.objects())
        .addKeyValue("bytes", done.bytes())
        .log("deleted expired objects");
  }

  private void verify(long clusterId) throws IOException, InterruptedException {
    try (Repository repository = open()) {
      VerifyReport found =
          RepositoryVerifier.verify(
              repository, newest(repository, clusterId), VerifyReport.Progress.NONE);
      if (!found.isIntact()) {
        throw new LodestoneException(
            Quantities.count(found.problems().size(), "object is", "objects are")
                + " damaged, the first being "
                + found.problems().get(0).object()
                + ": "
                + found.problems().get(0).message(),
            "verifying the backup lists them all; a new base makes later revisions restorable");
      }
      LOG.atInfo()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("objects", found.objects())
          .addKeyValue("bytes", found.bytes())
          .log("the history is intact");
    }
  }

  private void drill(long clusterId) throws IOException, InterruptedException {
    try (Repository repository = open();
        EtcdConnection connection = EtcdConnection.open(source.get())) {
      Lineage newest = newest(repository, clusterId);
      haveHash(connection, repository, newest);
      RepositoryDrill.Outcome outcome =
          new RepositoryDrill(repository, workDirectory, Optional.empty(), rows -> {})
              .withEtcd(plan.etcdBinary())
              .comparingWith(new SourceKeyReader(connection, repository, plan.flush().hashes()))
              .run(newest);
      DrillReport report = outcome.report();
      if (!report.proved()) {
        throw unproved(report);
      }
      metrics.proved(report.transfer().revision());
      LOG.atInfo()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("revision", report.transfer().revision())
          .addKeyValue("hash", Integer.toUnsignedLong(report.hash().hash()))
          .addKeyValue("comparedWithSource", report.agreesWithSource())
          .log("a restore was proved");
      outcome
          .quotaAdvice()
          .ifPresent(
              advice ->
                  LOG.atInfo()
                      .addKeyValue("cluster", plan.name())
                      .addKeyValue("advice", advice)
                      .log("a restore needs more than etcd's default quota"));
      predict(repository, newest);
    }
  }

  /**
   * Requests the source's hash of the newest point, so that the drill can compare its own hash with
   * it.
   */
  private void haveHash(EtcdConnection connection, Repository repository, Lineage lineage)
      throws IOException {
    SourceHashPolicy hashes = plan.flush().hashes();
    Optional<ResumePosition.End> end =
        ResumePosition.last(repository.log(lineage)).flatMap(ResumePosition::end);
    if (end.isEmpty() || hashes.interval().isEmpty()) {
      return;
    }
    try {
      Optional<SourceHash> unused =
          new SourceHashRecorder(connection, repository, plan.writer().clock(), hashes.maxBytes())
              .attest(lineage, end.get().revision());
    } catch (TooLargeToHashException e) {
      LOG.atInfo()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", FailureText.reason(e))
          .log("comparing the drill with the source's keys instead of its hash");
    } catch (LodestoneException e) {
      LOG.atWarn()
          .setCause(e)
          .addKeyValue("cluster", plan.name())
          .log("cannot get the source's hash; drilling without it");
    }
  }

  private static LodestoneException unproved(DrillReport report) {
    if (!report.violations().isEmpty()) {
      return new LodestoneException(
          "the drill of revision "
              + report.transfer().revision()
              + " failed: "
              + String.join("; ", report.violations()),
          "take a new base, then repeat the drill");
    }
    String what =
        "the data restored at revision "
            + report.transfer().revision()
            + " differs from what was backed up";
    return new LodestoneException(
        report
            .captured()
            .filter(captured -> !captured.agrees())
            .map(captured -> what + ": " + captured.hash().describeDifference(captured.ours()))
            .orElse(what),
        "take a new base; a restore drill on this repository shows what else differs");
  }

  private void predict(Repository repository, Lineage lineage) throws IOException {
    RepositorySource.restoreSeconds(repository.forReport(), lineage).ifPresent(metrics::predicted);
  }

  private void defragment() throws InterruptedException {
    new Defragmentation(source.get()).run();
  }
}
