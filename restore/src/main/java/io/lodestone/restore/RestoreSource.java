package io.lodestone.restore;

import io.lodestone.api.Harm;
import io.lodestone.api.KeyRange;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.archive.UnpackedSnapshot;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** Says where a {@link Restore} reads. Holds nothing open. Immutable. */
@NullMarked
public abstract class RestoreSource {
  RestoreSource() {}

  /**
   * A repository of Lodestone.
   *
   * @param address a path, {@code s3://bucket/prefix} or {@code minio://host:port/bucket/prefix},
   *     with the options that {@link ObjectStores} describes
   */
  public static BackupRepository repository(String address) {
    return new BackupRepository(address);
  }

  /** The same with the credentials and the cluster that the settings have. */
  public static BackupRepository repository(ResolvedRepository resolved) {
    BackupRepository backup = repository(resolved.address()).forCluster(resolved.cluster());
    return resolved.credentials().map(backup::withCredentials).orElse(backup);
  }

  /**
   * A snapshot file of any etcd v3, bare or in one of the archives that {@link SnapshotArchive}
   * reads. It must match the hash at its end.
   */
  public static RestoreSource snapshotFile(Path file) {
    return snapshot(SnapshotArchive.at(file));
  }

  /** A snapshot file whose hash is missing or wrong, such as a member's {@code db} file. */
  public static RestoreSource snapshotFileWithoutHashCheck(Path file) {
    return snapshotWithoutHashCheck(SnapshotArchive.at(file));
  }

  /**
   * Like {@link #snapshotFile}, also for a snapshot that is encrypted, piped in, or in a bucket.
   */
  public static RestoreSource snapshot(SnapshotArchive archive) {
    return new SnapshotSource(archive, SnapshotFileSource::verified);
  }

  /** Like {@link #snapshot}, for one that the caller has unpacked, and closes afterwards. */
  public static RestoreSource unpacked(UnpackedSnapshot snapshot) {
    return new DataAtRest(
        snapshot.name(), () -> SnapshotFileSource.verified(snapshot.file()).named(snapshot.name()));
  }

  /** Like {@link #snapshot}, for one whose hash is missing or wrong. */
  public static RestoreSource snapshotWithoutHashCheck(SnapshotArchive archive) {
    return new SnapshotSource(archive, SnapshotFileSource::new);
  }

  /** The data directory of a stopped etcd member: its database, and its committed log entries. */
  public static StoppedMember memberDirectory(Path directory) {
    return new StoppedMember(directory, Optional.empty(), LogEnd.COMMITTED, temporaryDirectory());
  }

  /**
   * The backups of one cluster that Gardener's etcd-backup-restore has written.
   *
   * @param address the folder above {@code v1} or {@code v2}, in the form of a repository's address
   * @param unpackDirectory where its objects are unpacked, one at a time
   */
  public static RestoreSource gardener(String address, Path unpackDirectory) {
    return new GardenerBackup(address, unpackDirectory);
  }

  /**
   * Any other source whose stream ends. The directories of a stopped store ({@code
   * DataDirectorySource}) and of a stopped replica ({@code ReplicaDirectorySource}) come in this
   * way, since their modules lie above this one.
   *
   * @param name what {@link Restore#describe} calls it
   */
  public static RestoreSource of(String name, RevisionSource source) {
    return new DataAtRest(name, () -> source);
  }

  abstract String name();

  /**
   * Opens the source up to a point.
   *
   * @param downloads the folder that keeps what is fetched over a network for the next attempt
   */
  abstract OpenedSource open(
      RecoveryTarget point, RestoreListener listener, Optional<Path> downloads)
      throws IOException, InterruptedException;

  /** Opens the source for a reader that needs only these keys, and no leases. */
  OpenedSource openKeys(RecoveryTarget point, RestoreListener listener, List<KeyRange> keys)
      throws IOException, InterruptedException {
    return open(point, listener, Optional.empty());
  }

  /** Returns this source with the passwords that a full restore gives its users. */
  RestoreSource forFullRestore() {
    return this;
  }

  /** Returns the {@code OpenedSource.harms} without opening the stream. */
  List<Harm> harms(RecoveryTarget point) throws IOException, InterruptedException {
    return List.of();
  }

  /** Returns whether {@link #open} has a use for a folder of downloads. */
  boolean keepsDownloads() {
    return false;
  }

  RestorePreview preview(RecoveryTarget point, RestoreListener listener)
      throws IOException, InterruptedException {
    long revision = 0;
    try (OpenedSource opened = open(point, listener, Optional.empty())) {
      for (StreamItem item = opened.next(); !(item instanceof End); item = opened.next()) {
        if (item instanceof Complete mark) {
          revision = mark.revision();
        }
      }
    }
    return new RestorePreview(revision, Optional.empty());
  }

  /** Reads the members from the beginning of the base. */
  RecordedMembers members(RecoveryTarget point, RestoreListener listener)
      throws IOException, InterruptedException {
    try (OpenedSource opened = open(point, new RestoreListener() {}, Optional.empty())) {
      return RecordedMembers.read(opened, Optional.empty());
    }
  }

  OptionalLong lastRaftIndex() throws IOException {
    return OptionalLong.empty();
  }

  /** Does the work that each {@link #open} would repeat. */
  PreparedRestore prepare(Restore restore) throws IOException {
    return new PreparedRestore(restore, () -> {});
  }

  static Path temporaryDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  /** Opens selected keys as they were before their deletion; empty if that does not apply. */
  Optional<OpenedSource> openBeforeDeletion(DeletedKeys keys, RestoreListener listener, Path spool)
      throws IOException {
    return Optional.empty();
  }
}
