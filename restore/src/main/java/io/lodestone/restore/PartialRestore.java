package io.lodestone.restore;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.restore.keys.KeyRestore;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.keys.SelectedKeys;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.restore.root.Workspace;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.files.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link Restore} of selected keys into a running cluster. Each write succeeds only if its key is
 * unchanged since it was compared. After a failure or an interrupt, the keys that were written
 * stay, and another run writes the rest.
 *
 * <p>A point before a deletion means the deletion of the selected keys. Without a point, a key or
 * prefix that the newest state lacks comes back as it was before its deletion. Immutable.
 */
@NullMarked
public final class PartialRestore {
  private final Restore restore;
  private final KeySelection selection;
  private final Cluster cluster;
  private final KeyRestoreRules rules;
  private final Path spoolDirectory;
  private final Request request;
  private final boolean namedCluster;

  /** Provides a connection for the duration of some work. */
  @FunctionalInterface
  interface Cluster {
    PartialRestoreResult connect(Work work) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface Work {
    PartialRestoreResult on(EtcdConnection connection) throws IOException, InterruptedException;
  }

  /** The fields of {@link DeletedKeys} that a caller can set. */
  private record Request(RecoveryTarget asked, Optional<DeletionChoice> choice, long upTo) {}

  PartialRestore(Restore restore, KeySelection selection, Cluster cluster) {
    this(
        restore,
        selection,
        cluster,
        KeyRestoreRules.MISSING_ONLY,
        RestoreSource.temporaryDirectory(),
        new Request(restore.point(), Optional.empty(), Long.MAX_VALUE),
        /* namedCluster= */ true);
  }

  private PartialRestore(
      Restore restore,
      KeySelection selection,
      Cluster cluster,
      KeyRestoreRules rules,
      Path spoolDirectory,
      Request request,
      boolean namedCluster) {
    this.restore = restore;
    this.selection = selection;
    this.cluster = cluster;
    this.rules = rules;
    this.spoolDirectory = spoolDirectory;
    this.request = request;
    this.namedCluster = namedCluster;
  }

  static Cluster connectingTo(ClientOptions options) {
    return work -> {
      try (EtcdConnection connection = EtcdConnection.open(options)) {
        long unused = connection.clusterId(); // fails before the source is read, if nobody answers
        return work.on(connection);
      }
    };
  }

  /** Sets what may be changed. By default, only missing keys are created. */
  public PartialRestore withRules(KeyRestoreRules chosen) {
    return new PartialRestore(
        restore, selection, cluster, chosen, spoolDirectory, request, namedCluster);
  }

  /**
   * For an address that nobody has chosen for this restore, such as a saved one. Rules that
   * overwrite or delete are then refused, unless the source is known to be that cluster's backup.
   */
  public PartialRestore assumingOwnCluster() {
    return new PartialRestore(
        restore, selection, cluster, rules, spoolDirectory, request, /* namedCluster= */ false);
  }

  /** Keeps the selected keys below this folder meanwhile, instead of the temporary directory. */
  public PartialRestore spoolingTo(Path folder) {
    return new PartialRestore(restore, selection, cluster, rules, folder, request, namedCluster);
  }

  /** Undoes the deletion that began right after this revision, whatever the restore's point. */
  public PartialRestore undoingDeletionAfter(long revision) {
    Request undo =
        new Request(request.asked, Optional.of(DeletionChoice.after(revision)), Long.MAX_VALUE);
    return new PartialRestore(
        restore, selection, cluster, rules, spoolDirectory, undo, namedCluster);
  }

  /**
   * Restores what {@link BackupRepository#locateKeys} has found, however the backup has grown
   * since. The restore's point must be the revision that it returned.
   *
   * @param asked the point that it was given
   * @param end the revision at which the backup ended then
   */
  public PartialRestore asLocated(RecoveryTarget asked, long end) {
    Request located = new Request(asked, Optional.empty(), end);
    return new PartialRestore(
        restore, selection, cluster, rules, spoolDirectory, located, namedCluster);
  }

  /** Returns the result that {@link #run} would have now, and changes nothing. */
  public PartialRestoreResult plan() throws IOException, InterruptedException {
    return compare(KeyRestore::plan);
  }

  /** Compares the keys with the cluster's, and writes the differences that the rules allow. */
  @CanIgnoreReturnValue
  public PartialRestoreResult run() throws IOException, InterruptedException {
    return compare(this::execute);
  }

  private KeyRestoreReport execute(KeyRestore keys) {
    try {
      return keys.execute();
    } catch (RuntimeException e) {
      restore.listener().brokeOff(keys.written());
      throw e;
    }
  }

  private PartialRestoreResult compare(Function<KeyRestore, KeyRestoreReport> step)
      throws IOException, InterruptedException {
    DiskReserve.Release reserve = DiskReserve.release();
    try (reserve;
        Workspace work = Workspace.temporary(spoolDirectory, "keys")) {
      return Interrupts.checked(
          () -> cluster.connect(connection -> compare(connection, work.path(), step)));
    }
  }

  private PartialRestoreResult compare(
      EtcdConnection connection, Path work, Function<KeyRestore, KeyRestoreReport> step)
      throws IOException, InterruptedException {
    RestoreListener listener = restore.listener();
    OpenedSource opened = open(work);
    Optional<BackupPoint> point = opened.point();
    try (SelectedKeys selected = select(opened, connection, work.resolve("selected"))) {
      if (restore.point().revision().isEmpty() && restore.point().time().isEmpty()) {
        point
            .flatMap(BackupPoint::tail)
            .flatMap(tail -> tail.describeLag(Instant.now()))
            .ifPresent(listener::warning);
      }
      selected.requireAll(rules.deleteExtra());
      listener.keysCompared(0);
      KeyRestore keys =
          new KeyRestore(selected, connection, rules, listener::keyDiffers, listener::keysCompared);
      // Keys that changed during their deletion have later revisions than the point.
      long revision = point.map(BackupPoint::revision).orElse(Long.MAX_VALUE);
      return new PartialRestoreResult(
          Math.min(revision, selected.revision()), selected.at(), step.apply(keys));
    }
  }

  private OpenedSource open(Path work) throws IOException, InterruptedException {
    DeletedKeys keys =
        new DeletedKeys(
            selection, rules.deleteExtra(), request.asked, request.choice, request.upTo);
    Optional<OpenedSource> deleted =
        keys.mayApply()
            ? restore.source().openBeforeDeletion(keys, restore.listener(), work)
            : Optional.empty();
    return deleted.isPresent() ? deleted.get() : restore.open(Optional.empty());
  }

  /** Only a repository says whose backup it is. */
  private void requireOwnCluster(EtcdConnection connection, Optional<BackupPoint> point)
      throws IOException {
    if (point.isPresent()
        && restore.source() instanceof BackupRepository repository
        && repository.isBackupOf(connection, point.get())) {
      return;
    }
    throw new LodestoneException(
            "the source is not known to be a backup of the cluster at "
                + connection.endpoints()
                + ", so no key is overwritten or deleted there",
            "if you mean this cluster, name its endpoints")
        .remediedBy(RestoreRemedy.NAME_ENDPOINTS);
  }

  private SelectedKeys select(OpenedSource opened, EtcdConnection connection, Path directory)
      throws IOException, InterruptedException {
    try (opened;
        RevisionStream source =
            rules.grantLeases() ? opened.withLeases(restore.leaseRules()) : opened) {
      if (!namedCluster && (rules.overwrite() || rules.deleteExtra())) {
        requireOwnCluster(connection, opened.point());
      }
      restore.listener().opened(opened.point());
      return Interrupts.checked(() -> SelectedKeys.read(source, selection, directory, rows -> {}));
    }
  }
}
