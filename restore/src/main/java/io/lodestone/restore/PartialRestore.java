package io.lodestone.restore;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.keys.KeyRestore;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.keys.SelectedKeys;
import io.lodestone.restore.root.Workspace;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.files.DiskReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link Restore} of selected keys into a running cluster. Each write succeeds only if its key is
 * unchanged since it was compared. After a failure or an interrupt, the keys that were written
 * stay, and another run writes the rest. Immutable.
 */
@NullMarked
public final class PartialRestore {
  private final Restore restore;
  private final KeySelection selection;
  private final Cluster cluster;
  private final KeyRestoreRules rules;
  private final Path spoolDirectory;

  /** Provides a connection for the duration of some work. */
  @FunctionalInterface
  interface Cluster {
    PartialRestoreResult connect(Work work) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface Work {
    PartialRestoreResult on(EtcdConnection connection) throws IOException, InterruptedException;
  }

  PartialRestore(Restore restore, KeySelection selection, Cluster cluster) {
    this(
        restore,
        selection,
        cluster,
        KeyRestoreRules.MISSING_ONLY,
        RestoreSource.temporaryDirectory());
  }

  private PartialRestore(
      Restore restore,
      KeySelection selection,
      Cluster cluster,
      KeyRestoreRules rules,
      Path spoolDirectory) {
    this.restore = restore;
    this.selection = selection;
    this.cluster = cluster;
    this.rules = rules;
    this.spoolDirectory = spoolDirectory;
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
    return new PartialRestore(restore, selection, cluster, chosen, spoolDirectory);
  }

  /** Keeps the selected keys below this folder meanwhile, instead of the temporary directory. */
  public PartialRestore spoolingTo(Path folder) {
    return new PartialRestore(restore, selection, cluster, rules, folder);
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
    try (SelectedKeys selected = select(work.resolve("selected"))) {
      selected.requireAll(rules.deleteExtra());
      listener.keysCompared(0);
      KeyRestore keys =
          new KeyRestore(selected, connection, rules, listener::keyDiffers, listener::keysCompared);
      return new PartialRestoreResult(selected.revision(), selected.at(), step.apply(keys));
    }
  }

  private SelectedKeys select(Path directory) throws IOException, InterruptedException {
    try (OpenedSource opened = restore.open(Optional.empty());
        RevisionStream source =
            rules.grantLeases() ? opened.withLeases(restore.leaseRules()) : opened) {
      restore.listener().opened(opened.point());
      return Interrupts.checked(() -> SelectedKeys.read(source, selection, directory, rows -> {}));
    }
  }
}
