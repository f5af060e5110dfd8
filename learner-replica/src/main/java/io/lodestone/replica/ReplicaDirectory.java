package io.lodestone.replica;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.mvcc.rocks.DirectoryLock;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.server.ReplicaServer.Identity;
import io.lodestone.server.cluster.MembersFile;
import io.lodestone.server.cluster.MembersFile.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Manages the data directory of a replica. The file {@code source} has the ids of the source
 * cluster and of the replica. It has the form of a {@link MembersFile}, with an empty list of
 * members. The folder {@code bases} has a numbered engine directory for each base (full snapshot).
 * The one with the highest number is in use. Confined to one thread.
 *
 * <p>If the replica follows as a Raft learner, there is also the file {@code learner}, of the same
 * form. It has the replica's member id, or 0 if the replica has left the cluster. The engines of
 * such a replica store their position in the cluster's Raft log. Engines that follow a watch do not
 * know this position. So a directory can be used with one {@link ReplicaMode} only. A standby has a
 * {@link StandbyFile}.
 */
final class ReplicaDirectory implements AutoCloseable {
  private final Path root;
  private final Path bases;
  private final DirectoryLock lock;
  private final MembersFile source;
  private volatile Optional<Identity> ofStandby = Optional.empty();

  private ReplicaDirectory(Path root, Path bases, DirectoryLock lock) {
    this.root = root;
    this.bases = bases;
    this.lock = lock;
    this.source = new MembersFile(root.resolve("source"));
  }

  /**
   * Makes the directory, and locks it for this process. Fails with a hint if another process has
   * locked it.
   */
  static ReplicaDirectory open(Path root) throws IOException {
    Path bases = root.resolve("bases");
    return new ReplicaDirectory(root, bases, DirectoryLock.take(bases));
  }

  /** The lock file, which stays open until this is closed. */
  Path lockFile() {
    return DirectoryLock.file(bases);
  }

  /** The identity of the replica in this directory; empty before its first start. */
  Optional<Identity> identity() throws IOException {
    return source.read().map(stored -> new Identity(stored.clusterId(), stored.localId()));
  }

  /**
   * The identity of the replica in this directory, which is made at its first start. Fails with a
   * hint if the directory holds a copy of another cluster than {@code clusterId}, or something
   * else.
   */
  Identity identity(long clusterId) throws IOException {
    Optional<Identity> known = identity();
    if (known.isEmpty()) {
      return begin(clusterId);
    }
    if (known.get().clusterId() != clusterId) {
      throw otherCluster(root, known.get().clusterId(), clusterId);
    }
    return known.get();
  }

  /** The identity of a standby, whose cluster changes if it follows a migration. */
  Identity identityOfStandby(long clusterId) throws IOException {
    Optional<Identity> known = identity();
    Identity identity =
        known.isEmpty() ? begin(clusterId) : new Identity(clusterId, known.get().replicaId());
    if (known.isPresent() && !known.get().equals(identity)) {
      source.write(new Stored(clusterId, identity.replicaId(), List.of()));
    }
    ofStandby = Optional.of(identity);
    return identity;
  }

  /** What {@link #identityOfStandby} has returned last. */
  Identity knownIdentity() {
    return ofStandby.orElseThrow();
  }

  private static LodestoneException otherCluster(Path root, long known, long asked) {
    return new SourceMismatchException(
            root
                + " holds a copy of cluster "
                + Long.toHexString(known)
                + ", but the endpoints are of cluster "
                + Long.toHexString(asked),
            "check the source's endpoints")
        .remediedBy(ReplicaRemedy.SOURCE);
  }

  private Identity begin(long clusterId) throws IOException {
    requireEmpty();
    Identity identity = new Identity(clusterId, new SecureRandom().nextLong() & Long.MAX_VALUE);
    source.write(new Stored(identity.clusterId(), identity.replicaId(), List.of()));
    return identity;
  }

  private void requireEmpty() throws IOException {
    if (InPlaceDirectory.isUnfinished(root)
        || InPlaceDirectory.content(root).stream().anyMatch(file -> !file.equals(bases))) {
      throw new LodestoneException(
              root + " is not empty and holds no replica", "use a new or empty data directory")
          .remediedBy(ReplicaRemedy.DATA_DIR);
    }
  }

  /** Fails with a hint if the directory was filled in another mode than {@code mode}. */
  void require(ReplicaMode mode) throws IOException {
    boolean learner = Files.exists(learnerFile(root));
    boolean filled = newest().isPresent();
    if (Files.exists(StandbyFile.in(root))) {
      throw new LodestoneException(
              root + " belongs to a standby, which follows a backup repository",
              "start it as a standby")
          .remediedBy(ReplicaRemedy.STANDBY);
    }
    if (mode == ReplicaMode.WATCH && learner) {
      throw new LodestoneException(
              root + " belongs to a replica that follows as a Raft learner",
              "start it as a learner")
          .remediedBy(ReplicaRemedy.RAFT_MODE);
    }
    if (mode == ReplicaMode.RAFT && filled && !learner) {
      throw new LodestoneException(
              root + " belongs to a replica that follows with a watch",
              "let it follow with a watch")
          .remediedBy(ReplicaRemedy.WATCH_MODE);
    }
  }

  /**
   * Fails with a hint if the directory holds the copy of a running cluster, which may be newer than
   * any backup. Deletes the scratch files of an earlier run.
   */
  void requireStandby() throws IOException {
    if (!Files.exists(StandbyFile.in(root))
        && (newest().isPresent() || Files.exists(learnerFile(root)))) {
      throw new LodestoneException(
              root + " belongs to a replica that follows a running cluster",
              "use another data directory")
          .remediedBy(ReplicaRemedy.DATA_DIR);
    }
    if (identity().isPresent()) {
      DurableFiles.deleteTree(spool());
    }
  }

  /**
   * The replica as a member, with the peer URLs that it last had; empty before it has joined, and
   * once it has left.
   */
  Optional<Member> member() throws IOException {
    return new MembersFile(learnerFile(root))
        .read()
        .flatMap(stored -> stored.members().stream().findFirst());
  }

  /** The replica's member id, also from a directory that is in use. */
  static OptionalLong memberId(Path root) throws IOException {
    return new MembersFile(learnerFile(root))
        .read()
        .map(
            stored ->
                stored.localId() == 0 ? OptionalLong.empty() : OptionalLong.of(stored.localId()))
        .orElseGet(OptionalLong::empty);
  }

  /** Fails with a hint if the directory holds a copy of another cluster. */
  static void requireCluster(Path root, ClusterId cluster) throws IOException {
    Optional<Stored> stored = new MembersFile(learnerFile(root)).read();
    if (stored.isPresent() && stored.get().clusterId() != cluster.value()) {
      throw otherCluster(root, stored.get().clusterId(), cluster.value());
    }
  }

  /** Stores the replica as a member. When this returns, that is on disk. */
  void rememberMember(ClusterId cluster, Member self) throws IOException {
    new MembersFile(learnerFile(root))
        .write(new Stored(cluster.value(), self.getID(), List.of(self)));
  }

  /** Stores that the replica is no member any more. When this returns, that is on disk. */
  static void removeMember(Path root, ClusterId cluster) throws IOException {
    new MembersFile(learnerFile(root)).write(new Stored(cluster.value(), 0, List.of()));
  }

  private static Path learnerFile(Path root) {
    return root.resolve("learner");
  }

  /** The base in use; empty before the first is complete. */
  Optional<Path> newest() throws IOException {
    return all().stream().filter(ReplicaDirectory::isComplete).max(Comparator.naturalOrder());
  }

  /** The directory for the next base. */
  Path next() throws IOException {
    long last = newest().map(ReplicaDirectory::number).orElse(0L);
    return bases.resolve(String.format(Locale.ROOT, "%06d", last + 1));
  }

  /** Removes all bases but {@code base}, also incomplete ones. */
  void keepOnly(Path base) throws IOException {
    for (Path other : all()) {
      if (!other.equals(base)) {
        DurableFiles.deleteTree(other);
      }
    }
  }

  /**
   * Makes an empty folder for snapshots and changes that wait. Such files of an earlier process are
   * of no use.
   */
  Path emptySpool() throws IOException {
    DurableFiles.deleteTree(spool());
    return PrivateFiles.createDirectories(spool());
  }

  /** Fails if more changes would take the copy into its disk's reserve. */
  void requireRoom() throws IOException {
    DiskReserve.requireRoom(root, BulkFiles.STEP_BYTES);
  }

  Path spool() {
    return root.resolve("spool");
  }

  private List<Path> all() throws IOException {
    try (Stream<Path> files = Files.list(bases)) {
      return files.filter(Files::isDirectory).toList();
    }
  }

  private static boolean isComplete(Path base) {
    return base.getFileName().toString().chars().allMatch(Character::isDigit);
  }

  private static long number(Path base) {
    return Long.parseLong(base.getFileName().toString());
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
