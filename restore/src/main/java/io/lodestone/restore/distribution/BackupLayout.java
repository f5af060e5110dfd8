package io.lodestone.restore.distribution;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** The files that one distribution restores from, with their names in a folder. Immutable. */
public abstract sealed class BackupLayout permits TalosLayout, OpenShiftLayout, KopsLayout {
  BackupLayout() {}

  /** A snapshot with its checksum, for {@code talosctl bootstrap --recover-from}. */
  public static BackupLayout talos() {
    return new TalosLayout();
  }

  /**
   * A folder for {@code cluster-restore.sh}.
   *
   * @param now goes into the names
   * @param staticResources a {@code static_kuberesources_*.tar.gz} of the cluster, which is copied
   *     into the folder; without it, the caller has to put one there
   */
  public static BackupLayout openShift(Instant now, Optional<Path> staticResources) {
    return new OpenShiftLayout(now, staticResources);
  }

  /**
   * A backup for the store of kops' etcd-manager.
   *
   * @param now goes into the name
   * @param etcdVersion such as {@code 3.5.30}; needed if the source does not record it
   */
  public static BackupLayout kops(Instant now, Optional<String> etcdVersion) {
    return new KopsLayout(now, etcdVersion);
  }

  /** Returns the name, in the folder, of the snapshot or of the backup that holds it. */
  public abstract String name();

  /** Fails with a hint if the files cannot be written into {@code folder}. Writes nothing. */
  public void check(Path folder) throws IOException {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw new LodestoneException(
          folder + " is not a directory", "specify a directory, or a new path");
    }
    DurableFiles.requireAbsent(folder.resolve(name()));
  }

  /**
   * Opens a sink that puts the files into {@code folder} at its commit, and else leaves nothing.
   */
  public RevisionSink open(Path folder, StoreImportOptions rules) throws IOException {
    return LayoutSink.open(this, folder, rules);
  }

  /** Fails before the rows are read if this layout lacks something about the source. */
  void checkOrigin(StreamOrigin origin) {}

  /**
   * Moves the snapshot into {@code folder}, with whatever belongs to it. {@link #name} appears
   * last, in one step, and is on disk when this returns.
   */
  abstract void publish(BuiltSnapshot snapshot, Path folder) throws IOException;

  /**
   * A complete snapshot in a scratch directory on the folder's disk.
   *
   * @param stateOf when the source was in this state
   * @param voters the number of the source's voting members; 0 if it records none
   */
  record BuiltSnapshot(Path file, StreamOrigin origin, Instant stateOf, int voters) {}
}
