package io.lodestone.restore;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.KeyRange;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link Restore} of selected keys into a running cluster. Each write succeeds only if its key is
 * unchanged since it was compared. After a failure or an interrupt, the keys that were written
 * stay, and another run writes the rest.
 *
 * <p>A point before a deletion means the set of selected keys that it took, and no other key.
 * Without a point, what was deleted of a key or prefix comes back. Immutable.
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

  /** Provides a connection, and registers it if the restore has to close it. */
  @FunctionalInterface
  interface Cluster {
    EtcdConnection connect(Closer resources);
  }

  /** The fields of {@link DeletedKeys} that a caller can set. */
  record Request(RecoveryTarget asked, long upTo) {
    DeletedKeys of(KeySelection selection, KeyRestoreRules rules) {
      return new DeletedKeys(selection, needed(selection, rules), rules.deleteExtra(), asked, upTo);
    }
  }

  PartialRestore(Restore restore, KeySelection selection, Cluster cluster) {
    this(
        restore,
        selection,
        cluster,
        KeyRestoreRules.MISSING_ONLY,
        RestoreSource.temporaryDirectory(),
        new Request(restore.point(), Long.MAX_VALUE),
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
    return resources -> {
      EtcdConnection connection = EtcdConnection.open(options);
      resources.<Closeable>register(connection::close);
      ClusterId unused =
          connection.clusterId(); // fails before the source is read, if nobody answers
      return connection;
    };
  }

  /** Sets what may be changed. By default, only missing keys are created. */
  public PartialRestore withRules(KeyRestoreRules chosen) {
    return new PartialRestore(
        restore, selection, cluster, chosen, spoolDirectory, request, namedCluster);
  }

  /**
   * For an address that nobody has chosen for this restore, such as a saved one. A backup of
   * another cluster is then refused. Any other source may only create keys.
   */
  public PartialRestore assumingOwnCluster() {
    return new PartialRestore(
        restore, selection, cluster, rules, spoolDirectory, request, /* namedCluster= */ false);
  }

  /** Keeps the selected keys below this folder meanwhile, instead of the temporary directory. */
  public PartialRestore spoolingTo(Path folder) {
    return new PartialRestore(restore, selection, cluster, rules, folder, request, namedCluster);
  }

  /**
   * Restores what {@link BackupRepository#locateKeys} has found, however the backup has grown
   * since. The restore's point must be the revision that it returned.
   *
   * @param asked the point that it was given
   * @param end the revision at which the backup ended then
   */
  public PartialRestore asLocated(RecoveryTarget asked, long end) {
    Request located = new Request(asked, end);
    return new PartialRestore(
        restore, selection, cluster, rules, spoolDirectory, located, namedCluster);
  }

  /** Returns this restore in steps, with a proof. The caller closes it. */
  public KeysOperation operation() {
    return new KeysOperation(this, /* countsInPlan= */ true);
  }

  /** The same with a plan that counts no keys, which saves a comparison if nobody sees the plan. */
  public KeysOperation operationWithoutPreview() {
    return new KeysOperation(this, /* countsInPlan= */ false);
  }

  /** Returns the result that {@link #run} would have now, and changes nothing. */
  public PartialRestoreResult plan() throws IOException, InterruptedException {
    try (KeysOperation operation = operation()) {
      return operation.plan().expected();
    }
  }

  /**
   * Compares the keys with the cluster's, and writes the differences that the rules allow. The
   * result counts the keys that were left; {@link #operation} also names them.
   */
  @CanIgnoreReturnValue
  public PartialRestoreResult run() throws IOException, InterruptedException {
    try (KeysOperation operation = operationWithoutPreview()) {
      return operation.run(operation.plan(), Consent.NONE).result();
    }
  }

  /** Opens the whole selection at the point. The newest state is that of the located end. */
  OpenedSource openAtPoint() throws IOException, InterruptedException {
    boolean isLocated =
        request.upTo < Long.MAX_VALUE && request.asked.equals(RecoveryTarget.NEWEST);
    Restore located = isLocated ? restore.at(request.upTo) : restore;
    Optional<List<KeyRange>> only = needed(selection, rules());
    return only.isPresent()
        ? located.source().openKeys(located.point(), located.listener(), only.get())
        : located.open(Optional.empty());
  }

  /** Returns empty if the whole source is needed, since any part of it may have a lease. */
  private static Optional<List<KeyRange>> needed(KeySelection selection, KeyRestoreRules rules) {
    return rules.grantLeases() ? Optional.empty() : Optional.of(selection.ranges());
  }

  Restore restore() {
    return restore;
  }

  KeySelection selection() {
    return selection;
  }

  Cluster cluster() {
    return cluster;
  }

  KeyRestoreRules rules() {
    return rules;
  }

  Path spoolDirectory() {
    return spoolDirectory;
  }

  Request search() {
    return request;
  }

  boolean namedCluster() {
    return namedCluster;
  }
}
