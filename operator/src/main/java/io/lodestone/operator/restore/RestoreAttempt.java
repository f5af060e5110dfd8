package io.lodestone.operator.restore;

import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.KeyText;
import io.lodestone.api.Outcome;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.replay.AppliedRevision;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.cold.ColdMigration;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.ResourceStatus;
import io.lodestone.operator.job.JobChannel;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import io.lodestone.restore.DataDirectories;
import io.lodestone.restore.FullRestore;
import io.lodestone.restore.KeysOperation;
import io.lodestone.restore.KeysPlan;
import io.lodestone.restore.PartialRestore;
import io.lodestone.restore.PartialRestoreResult;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreListener;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.keys.KeyNotFoundException;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.server.DataDirectorySink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
  private final Restore restore;
  private final WorkerMounts mounts;
  private final Path work;
  private long reportedNanos = System.nanoTime();
  private double shareRead;

  /**
   * @param restore the source and the point
   * @param work an empty directory, with room for the database twice
   */
  RestoreAttempt(
      JobChannel job, RestoreProgress progress, Restore restore, WorkerMounts mounts, Path work) {
    this.job = job;
    this.progress = progress;
    this.restore = restore;
    this.mounts = mounts;
    this.work = work;
  }

  void run(RestoreTask task) throws IOException, InterruptedException {
    if (task.volume().isPresent()) {
      intoVolume(task.volume().get(), task.point().revision());
      return;
    }
    ClientOptions options = task.cluster().orElseThrow().toCluster(mounts.secrets());
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      ClusterId clusterId = cluster.clusterId();
      if (task.keys().isPresent()) {
        keys(task, cluster);
      } else {
        intoEmptyCluster(options, clusterId, task.consent());
      }
    }
  }

  private void intoEmptyCluster(ClientOptions options, ClusterId clusterId, Consent consent)
      throws IOException, InterruptedException {
    String target = clusterId.toString();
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
    ColdMigration.Source source = restore.reportingTo(new Reading())::openForNewCluster;
    try {
      progress.revision =
          Optional.of(
              migration.operation(job.name(), source).run(consent).requireComplete().revision());
    } catch (HarmNotAcceptedException e) {
      throw new ConditionException(
          EtcdRestoreStatus.AUTHENTICATION_IS_LOST,
          String.valueOf(e.getMessage()),
          e.hint() + ", or create the restore again with accept: [lost-authentication]");
    }
  }

  private void intoVolume(RestoreTask.MemberVolume volume, long point)
      throws IOException, InterruptedException {
    if (volume.replacement().isPresent()) {
      replace(volume, volume.replacement().get(), point);
      return;
    }
    RestoreTarget target =
        target(volume, mounts.dataDirectory(volume), walDir(volume).map(mounts::resolve));
    boolean free = target.isFree();
    if (!free && progress.claimed.isEmpty()) {
      throw new ConditionException(
          RestoreProgress.VOLUME_NOT_EMPTY,
          "the volume of " + volume.member() + " has data",
          "if you no longer need it, delete the claims and the restore will continue;"
              + " otherwise delete this restore");
    }
    claim(volume.member());
    long rows = read(volume);
    if (volume.wal().isPresent()) {
      DataReplacement data = replacement(volume, volume.wal().get().replacement());
      data.stage(staged -> write(target(volume, staged.data(), staged.separateWal()), rows));
      data.install();
    } else if (free) {
      // A directory becomes complete in one step, so data in it are the work of an earlier attempt.
      write(target, rows);
    }
    writeMarkers(volume, mounts.dataDirectory(volume));
    progress.revision = progress.hash.map(EtcdRestoreStatus.ExpectedHash::revision);
  }

  private void replace(
      RestoreTask.MemberVolume volume, RestoreTask.Replacement replacement, long point)
      throws IOException, InterruptedException {
    Path dataDir = mounts.dataDirectory(volume);
    DataReplacement data = replacement(volume, replacement.name());
    progress.oldData = Optional.of(dataDir.relativize(data.oldData()).toString());
    SwapGate gate = new SwapGate(job, progress);
    gate.requireNotRevoked();
    claim(volume.member());
    if (replacement.leavesEmpty()) {
      data.run(staged -> gate.await());
      return;
    }
    long rows = read(volume);
    // If an earlier attempt has passed the gate, the swap continues without the writer.
    gate.requireNotRevoked();
    data.stage(
        staged -> {
          progress.oldRevision = oldRevision(volume, point);
          write(target(volume, staged.data(), staged.separateWal()), rows);
          writeMarkers(volume, staged.data());
          try {
            gate.await();
          } catch (ConditionException e) {
            DurableFiles.deleteTree(staged.data()); // the next restore needs the room
            if (staged.separateWal().isPresent()) {
              DurableFiles.deleteTree(staged.wal());
            }
            throw e;
          }
        });
    data.install();
    progress.revision = progress.hash.map(EtcdRestoreStatus.ExpectedHash::revision);
  }

  /** A member that does not run cannot tell the operator that it is ahead of the point. */
  private Optional<Long> oldRevision(RestoreTask.MemberVolume volume, long point) {
    Path data = mounts.dataDirectory(volume);
    Path wal = walDir(volume).map(mounts::resolve).orElse(data.resolve("member/wal"));
    return new AppliedRevision(data, wal, work).above(point).stream().boxed().findAny();
  }

  private DataReplacement replacement(RestoreTask.MemberVolume volume, String name) {
    return switch (volume.format()) {
      case ETCD -> mounts.replacement(volume.dataDir(), walDir(volume), name);
      case STORE -> DataReplacement.ofStore(mounts.dataDirectory(volume), name);
    };
  }

  private static Optional<String> walDir(RestoreTask.MemberVolume volume) {
    return volume.wal().map(RestoreTask.SeparateWal::directory);
  }

  /**
   * Restores into a file, so that the hash for the members is never taken from their own volume.
   * Returns the number of rows.
   */
  private long read(RestoreTask.MemberVolume volume) throws IOException, InterruptedException {
    FullRestore toFile =
        (volume.dropLeasedKeys() ? restore.withoutLeasedKeys() : restore)
            .reportingTo(new Reading())
            .into(RestoreTarget.snapshotFile(stateFile()))
            .withBump(RevisionBump.of(volume.bumpRevisions()));
    // The operator has refused the point unless that is accepted, and all volumes must get it.
    Outcome<RestoreResult> read =
        volume
            .rootPassword()
            .map(root -> toFile.withRootPassword(root.entry().read(mounts.secrets()), root.salt()))
            .orElse(toFile)
            .operation()
            .run(Consent.to(Harm.Kind.LOST_AUTHENTICATION));
    progress.shortfalls =
        read.shortfalls().stream().map(one -> one.description() + "; " + one.hint()).toList();
    progress.hash = Optional.of(hash(stateFile()));
    progress.databaseBytes = Optional.of(Files.size(stateFile()));
    return read.result().transfer().records();
  }

  private void write(RestoreTarget target, long allRows) throws IOException, InterruptedException {
    RestoreListener writing =
        new RestoreListener() {
          @Override
          public void rowsRead(long rows) {
            show((double) rows / (double) Math.max(1, allRows));
          }
        };
    Restore.from(RestoreSource.snapshotFileWithoutHashCheck(stateFile()))
        .reportingTo(writing)
        .into(target)
        .withBump(RevisionBump.NONE) // The file has it already.
        .withPrivateParents()
        .run();
  }

  /** Reads the member's id from its data, which an earlier attempt may have written. */
  private static void writeMarkers(RestoreTask.MemberVolume volume, Path directory)
      throws IOException, InterruptedException {
    if (volume.bitnamiScripts()) {
      RestoreSource data =
          RestoreSource.snapshotFileWithoutHashCheck(directory.resolve("member/snap/db"));
      String id =
          Restore.from(data).recordedMembers().members().stream()
              .filter(one -> one.name().equals(volume.member()))
              .findFirst()
              .orElseThrow()
              .id();
      BitnamiScripts.writeMemberId(directory, Long.parseUnsignedLong(id, 16));
    }
  }

  private Path stateFile() {
    return work.resolve("state.db");
  }

  private static RestoreTarget target(
      RestoreTask.MemberVolume volume, Path directory, Optional<Path> wal) {
    return switch (volume.format()) {
      case ETCD -> {
        DataDirectories member =
            RestoreTarget.dataDirectory(directory, volume.member(), volume.cluster());
        yield wal.map(member::withWalDirectory).orElse(member);
      }
      case STORE -> RestoreTarget.storeDirectory(directory, DataDirectorySink::new);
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

  static KeyRestoreRules rules(EtcdRestoreSpec.IntoKeys keys) {
    return new KeyRestoreRules(keys.overwrite(), keys.deleteExtra(), keys.withLeases());
  }

  private void keys(RestoreTask task, EtcdConnection cluster)
      throws IOException, InterruptedException {
    EtcdRestoreSpec.IntoKeys keys = task.keys().orElseThrow();
    KeyNameSample names = new KeyNameSample();
    RestoreListener listener =
        new Reading() {
          @Override
          public void keysCompared(long compared) {
            if (compared == 0) {
              names.clear();
            }
            show(0);
          }

          @Override
          public void keyDiffers(KeyDifference difference) {
            names.add(difference);
          }
        };
    PartialRestore partial =
        restore
            .reportingTo(listener)
            .keys(selection(keys))
            .into(cluster)
            .withRules(rules(keys))
            .spoolingTo(work);
    if (task.search().isPresent()) {
      long end = task.point().revision() + task.point().leftOutRevisions();
      partial = partial.asLocated(task.search().get().target(), end);
    }
    try (KeysOperation operation =
        keys.dryRun() ? partial.operation() : partial.operationWithoutPreview()) {
      KeysPlan plan = operation.plan();
      Outcome<PartialRestoreResult> outcome =
          keys.dryRun()
              ? new Outcome<>(plan.expected(), List.of())
              : operation.run(plan, Consent.NONE);
      progress.keys = Optional.of(counts(outcome.result().keys()));
      progress.keyNames = Optional.of(names.byResult(keys));
      progress.keysPoint = pointOf(plan, task.point());
      progress.shortfalls =
          outcome.shortfalls().stream().map(one -> one.description() + "; " + one.hint()).toList();
    } catch (KeyNotFoundException | AmbiguousDeletionException e) {
      // Neither the point nor the selection can change, so no later attempt would find the keys.
      progress.hopeless = true;
      throw e;
    }
  }

  /** Only the cluster shows that a prefix lacks a part, so the plan may go back further. */
  private static Optional<EtcdRestoreStatus.RestorePoint> pointOf(
      KeysPlan plan, EtcdRestoreStatus.RestorePoint located) {
    long earlier = located.revision() - plan.expected().revision();
    return plan.deletions().isEmpty()
            || earlier <= 0
            || !plan.lineage().equals(Lineage.parse(located.lineage()))
        ? Optional.empty()
        : Optional.of(
            new EtcdRestoreStatus.RestorePoint(
                located.lineage(),
                plan.expected().revision(),
                located.leftOutRevisions() + earlier,
                Optional.empty(),
                Optional.of(ResourceStatus.time(plan.expected().stateOf())),
                Optional.empty()));
  }

  private static EtcdRestoreStatus.KeyCounts counts(KeyRestoreReport done) {
    return new EtcdRestoreStatus.KeyCounts(
        done.same(),
        done.created(),
        done.overwritten(),
        done.deleted(),
        done.kept(),
        done.leased(),
        done.raced(),
        done.selected(),
        done.extra(),
        done.leases());
  }

  /** Shows the first half of the work. */
  private class Reading implements RestoreListener {
    @Override
    public boolean wantsHolderChanges() {
      return true;
    }

    @Override
    public void holdersCompared(HolderChanges changes) {
      progress.holders = Optional.of(HolderReport.of(changes));
    }

    @Override
    public boolean wantsBytes() {
      return true;
    }

    @Override
    public void bytesRead(long bytes, long totalBytes) {
      shareRead = (double) bytes / Math.max(1, totalBytes);
      show(0);
    }
  }

  /** Nothing is written to the target before the Job knows that it was empty. */
  private void claim(String target) {
    progress.claimed = Optional.of(target);
    job.report(progress);
  }

  private void show(double shareWritten) {
    if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
      progress.percent = (int) Math.min(99, 50 * (shareRead + shareWritten));
      progress.failure = Optional.empty();
      job.tryReport(progress);
      reportedNanos = System.nanoTime();
    }
  }
}
