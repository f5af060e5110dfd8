package io.lodestone.operator.restore;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.migrate.ColdMigration;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.job.JobChannel;
import io.lodestone.repository.RepositorySource;
import io.lodestone.restore.StreamTransfer;
import io.lodestone.restore.keys.KeyRestore;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.keys.SelectedKeys;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.server.DataDirectorySink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * One attempt to restore a point into a running cluster or a volume. It continues the work of
 * attempts that were killed at any step. Reading counts as the first half, writing as the second.
 * Used once.
 */
final class RestoreAttempt {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final JobChannel job;
  private final RestoreProgress progress;
  private final RepositorySource source;
  private final DoubleSupplier shareRead;
  private final Path work;
  private long reportedNanos = System.nanoTime();

  /**
   * @param shareRead how much of {@code source} has been read, from 0 to 1
   * @param work an empty directory, with room for the database twice
   */
  RestoreAttempt(
      JobChannel job,
      RestoreProgress progress,
      RepositorySource source,
      DoubleSupplier shareRead,
      Path work) {
    this.job = job;
    this.progress = progress;
    this.source = source;
    this.shareRead = shareRead;
    this.work = work;
  }

  void run(RestoreTask task) throws IOException, InterruptedException {
    if (task.volume().isPresent()) {
      intoVolume(task.volume().get());
      return;
    }
    ClientOptions options = task.cluster().orElseThrow().toCluster(SecretEntry.MOUNTED);
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      long clusterId = cluster.clusterId();
      if (task.keys().isPresent()) {
        keys(task.keys().get(), cluster);
      } else {
        intoEmptyCluster(options, clusterId);
      }
    }
  }

  private void intoEmptyCluster(ClientOptions options, long clusterId)
      throws IOException, InterruptedException {
    String target = Long.toHexString(clusterId);
    MigrationListener listener =
        new MigrationListener() {
          @Override
          public void entered(Phase phase) {
            if (phase == Phase.SEED) {
              claim(target);
            }
          }

          @Override
          public void progress(MigrationStatus status) {
            progress.revision = Optional.of(status.destinationRevision());
            show((double) status.destinationRevision() / status.sourceRevision());
          }
        };
    ColdMigration migration = new ColdMigration(options, work.resolve("move"), TIMEOUT, listener);
    if (progress.claimed.equals(Optional.of(target))) {
      migration.adopt(job.name(), clusterId);
    }
    progress.revision = Optional.of(migration.run(job.name(), this::open).revision());
  }

  /** Goes through a file, so that the hash for the members is never taken from their own volume. */
  private void intoVolume(RestoreTask.MemberVolume volume)
      throws IOException, InterruptedException {
    Path dataDir = Path.of(volume.dataDir());
    boolean free = isFree(volume, dataDir);
    if (!free && progress.claimed.isEmpty()) {
      throw new ConditionException(
          RestoreProgress.VOLUME_NOT_EMPTY,
          "the volume of " + volume.member() + " has data",
          "if they may go, delete the claims, and the restore goes on; else delete this restore");
    }
    claim(volume.member());
    Path file = work.resolve("state.db");
    double rows;
    try (RevisionStream stream = open();
        RevisionSink sink =
            new SnapshotFileSink(
                file, new StoreImportOptions(LeasePolicy.FULL, volume.bumpRevisions()))) {
      rows = (double) new StreamTransfer(read -> show(0)).run(stream, sink).records();
    }
    progress.hash = Optional.of(hash(file));
    // A directory becomes complete in one step, so one with data is the work of an earlier attempt.
    if (free) {
      PrivateFiles.createDirectories(dataDir.getParent());
      try (RevisionStream stream = new SnapshotFileSource(file).openAtBase(Reason.INITIAL);
          RevisionSink sink = sink(volume, dataDir)) {
        new StreamTransfer(written -> show(written / rows)).run(stream, sink);
      }
    }
    progress.revision = progress.hash.map(EtcdRestoreStatus.ExpectedHash::revision);
  }

  private static boolean isFree(RestoreTask.MemberVolume volume, Path dataDir) throws IOException {
    return switch (volume.format()) {
      case ETCD -> MemberDirectorySink.isFree(dataDir);
      case STORE -> InPlaceDirectory.isFree(dataDir);
    };
  }

  private static RevisionSink sink(RestoreTask.MemberVolume volume, Path dataDir)
      throws IOException {
    StoreImportOptions rules = new StoreImportOptions(LeasePolicy.FULL, 0);
    return switch (volume.format()) {
      case ETCD ->
          new MemberDirectorySink(volume.cluster(), Map.of(volume.member(), dataDir), rules);
      case STORE -> new DataDirectorySink(dataDir, rules);
    };
  }

  private static EtcdRestoreStatus.ExpectedHash hash(Path file) throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      long revision = database.revision();
      long compacted = database.compaction().scheduled();
      return new EtcdRestoreStatus.ExpectedHash(
          revision,
          compacted,
          Stream.of(
                  HashKv.of(database.rows(), compacted, revision),
                  HashKv.asBefore3516(database.rows(), compacted, revision))
              .map(hash -> Integer.toUnsignedLong(hash.hash()))
              .distinct()
              .toList());
    }
  }

  /** Fails with a hint if a key is mistyped. */
  static KeySelection selection(EtcdRestoreSpec.IntoKeys keys) {
    return new KeySelection(
        keys.names().stream().map(KeyText::parse).toList(),
        keys.prefixes().stream().map(KeyText::parse).toList(),
        keys.rename().entrySet().stream()
            .map(
                one ->
                    new KeySelection.Rename(
                        KeyText.parse(one.getKey()), KeyText.parse(one.getValue())))
            .toList());
  }

  private void keys(EtcdRestoreSpec.IntoKeys keys, EtcdConnection cluster)
      throws IOException, InterruptedException {
    try (RevisionStream stream = open();
        SelectedKeys selected =
            SelectedKeys.read(stream, selection(keys), work.resolve("selected"), rows -> show(0))) {
      requireAll(selected, keys);
      KeyNameSample names = new KeyNameSample();
      KeyRestoreRules rules =
          new KeyRestoreRules(keys.overwrite(), keys.deleteExtra(), keys.withLeases());
      KeyRestore restore = new KeyRestore(selected, cluster, rules, names::add, done -> show(0));
      KeyRestoreReport done = keys.dryRun() ? restore.plan() : restore.execute();
      progress.keys =
          Optional.of(
              new EtcdRestoreStatus.KeyCounts(
                  done.same(),
                  done.created(),
                  done.overwritten(),
                  done.deleted(),
                  done.kept(),
                  done.leased(),
                  done.raced()));
      progress.keyNames = Optional.of(names.byResult(keys));
    }
  }

  /** Neither the point nor the selection can change, so no later attempt would find the keys. */
  private void requireAll(SelectedKeys selected, EtcdRestoreSpec.IntoKeys keys) {
    try {
      selected.requireAll(keys.deleteExtra());
    } catch (LodestoneException e) {
      progress.hopeless = true;
      throw e;
    }
  }

  private RevisionStream open() throws IOException {
    return source.openAtBase(Reason.INITIAL);
  }

  /** Nothing is written to the target before the Job knows that it was empty. */
  private void claim(String target) {
    progress.claimed = Optional.of(target);
    job.report(progress);
  }

  private void show(double shareWritten) {
    if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
      progress.percent = (int) Math.min(99, 50 * (shareRead.getAsDouble() + shareWritten));
      progress.failure = Optional.empty();
      job.tryReport(progress);
      reportedNanos = System.nanoTime();
    }
  }
}
