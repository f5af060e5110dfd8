package io.lodestone.restore;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.restore.distribution.BackupLayout;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Says where a {@link FullRestore} writes. A target must be missing or empty, and becomes complete
 * in one step. Missing folders above it are created. Immutable.
 */
@NullMarked
public abstract class RestoreTarget {
  RestoreTarget() {}

  /** The data directories of all members of a new etcd cluster, each at {@code root/<name>}. */
  public static DataDirectories dataDirectories(Path root, ClusterSpec cluster) {
    return new DataDirectories(cluster, Optional.empty(), root, Optional.empty());
  }

  /** The data directory of one member of a new etcd cluster, which must have that member. */
  public static DataDirectories dataDirectory(Path directory, String member, ClusterSpec cluster) {
    if (cluster.members().stream().noneMatch(one -> one.name().equals(member))) {
      throw new InvalidConfigException(
              "member " + member + " is not in --initial-cluster", "choose one of its members")
          .remediedBy(RestoreRemedy.WRITE_ALL_MEMBERS);
    }
    return new DataDirectories(cluster, Optional.of(member), directory, Optional.empty());
  }

  /** A snapshot file, as etcd's tools take it. */
  public static RestoreTarget snapshotFile(Path file) {
    return new SnapshotFileTarget(file);
  }

  /**
   * The files that a distribution's own command restores from. Unlike other targets, {@code folder}
   * may have other content, as far as the layout allows.
   */
  public static RestoreTarget distribution(Path folder, BackupLayout layout) {
    return new DistributionTarget(folder, layout);
  }

  /**
   * The data directory of a Lodestone store.
   *
   * @param format {@code DataDirectorySink::new}, of the store's module, which lies above this one
   */
  public static RestoreTarget storeDirectory(Path directory, StoreFormat format) {
    return new StoreTarget(directory, format);
  }

  /** Writes the data directory of a store. */
  @FunctionalInterface
  public interface StoreFormat {
    /** Opens a sink that fills {@code directory} at its commit, and else leaves nothing. */
    RevisionSink open(Path directory, StoreImportOptions rules) throws IOException;
  }

  /** Returns whether the target is missing, empty, or has only what a killed restore has left. */
  public abstract boolean isFree() throws IOException;

  /** Fails with a hint unless the target is free. */
  abstract void requireFree() throws IOException;

  /** Returns every file or directory that is written; at least one. */
  abstract List<Path> paths();

  /** Opens the sink. The folders above {@link #paths} exist. */
  abstract RevisionSink open(StoreImportOptions rules) throws IOException;

  /** Returns the bump that applies unless the caller chooses one. */
  RevisionBump defaultBump() {
    return RevisionBump.AUTO;
  }

  /** Returns whether the source's members are written, as into a snapshot. */
  boolean keepsMembers() {
    return false;
  }

  /** Returns whether etcd will run on these data, and not a Lodestone store. */
  boolean isForEtcd() {
    return true;
  }
}
