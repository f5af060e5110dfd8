package io.lodestone.etcdfile.member;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.etcdfile.bolt.BackgroundSync;
import io.lodestone.etcdfile.bolt.BoltWriter;
import io.lodestone.etcdfile.db.DatabaseBuilder;
import io.lodestone.etcdfile.db.RecordedRaftState;
import io.lodestone.etcdfile.wal.LeaseCheckpoints;
import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.DiskReserve;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes a stream of revisions as the data directories of a new etcd cluster, in one pass: for all
 * members or for some. etcd 3.4 to 3.7 start on these directories as on their own. One-shot.
 *
 * <p>A new directory is built next to its final place as {@code <name>.partial-...}. An existing
 * one, such as the root of a volume, is filled in place, and etcd does not start on it before it is
 * complete. At {@link #commit}, everything is first brought to disk, and then the directories
 * become complete one after the other. A crash in between leaves some members complete; the others
 * have to be written again.
 *
 * <p>All members have the same database. It is written for the first member, and copied for the
 * others while it grows. Confined to one thread.
 */
public final class MemberDirectorySink implements RevisionSink {
  private static final long COPY_EVERY_BYTES = 16 << 20;

  private final ClusterSpec cluster;
  private final long copyEveryBytes;
  private final List<MemberDirectory> directories = new ArrayList<>();
  private final List<MemberSpec> owners = new ArrayList<>();
  private final DatabaseBuilder builder;
  private final List<DatabaseCopy> copies = new ArrayList<>();
  private final StoreImportOptions rules;
  private FirstRaftIndex firstIndex = FirstRaftIndex.LOWEST;
  private Supplier<String> token;
  private boolean holdsLeases;
  private boolean authEnabled;
  private long revision;
  private int beginnings;
  private long uncopiedBytes;

  /**
   * Writes to these data directories, by member name, for some or all members of the cluster. Fails
   * with a hint if a directory is not empty. The directories above them must exist.
   */
  public MemberDirectorySink(
      ClusterSpec cluster, Map<String, Path> dataDirs, StoreImportOptions rules)
      throws IOException {
    this(cluster, dataDirs, Map.of(), rules);
  }

  /**
   * The same for members that will run with {@code --wal-dir}.
   *
   * @param walDirs the directories for the logs of these members; the other members have their logs
   *     in their data directories
   */
  public MemberDirectorySink(
      ClusterSpec cluster,
      Map<String, Path> dataDirs,
      Map<String, Path> walDirs,
      StoreImportOptions rules)
      throws IOException {
    this(cluster, dataDirs, walDirs, rules, COPY_EVERY_BYTES);
  }

  MemberDirectorySink(
      ClusterSpec cluster,
      Map<String, Path> dataDirs,
      Map<String, Path> walDirs,
      StoreImportOptions rules,
      long copyEveryBytes)
      throws IOException {
    this.cluster = cluster;
    this.token = cluster::token;
    this.copyEveryBytes = copyEveryBytes;
    this.rules = rules;
    requireKnownNames(cluster, dataDirs);
    requireFree(dataDirs, walDirs);
    try {
      for (MemberSpec member : cluster.members()) {
        if (dataDirs.containsKey(member.name())) {
          owners.add(member);
          directories.add(
              MemberDirectory.prepare(
                  dataDirs.get(member.name()), Optional.ofNullable(walDirs.get(member.name()))));
        }
      }
      Path database = directories.get(0).database();
      for (MemberDirectory other : directories.subList(1, directories.size())) {
        copies.add(new DatabaseCopy(database, other.database()));
      }
      builder = new DatabaseBuilder(database, rules);
      beginnings = builder.beginnings();
    } catch (IOException | RuntimeException e) {
      discard();
      throw e;
    }
  }

  /**
   * Lets the cluster start at another Raft index than etcd's own restore does. Returns this sink.
   */
  public MemberDirectorySink startingAt(FirstRaftIndex index) {
    firstIndex = index;
    return this;
  }

  /** Replaces the cluster's token by one that is known only at the commit. Returns this sink. */
  public MemberDirectorySink withLateToken(Supplier<String> chosen) {
    token = chosen;
    return this;
  }

  /**
   * Holds every lease by a checkpoint in the Raft log. A member then stores the hold only if it
   * also stores its release. A hold in the database would come back at each restart of a member
   * that does not persist checkpoints. All members must be written with this. Returns this sink.
   */
  public MemberDirectorySink holdingLeasesInLog() {
    holdsLeases = true;
    return this;
  }

  /** Fails with a hint if one of the directories, by member name, cannot be written. */
  public static void requireFree(Map<String, Path> dataDirs, Map<String, Path> walDirs)
      throws IOException {
    for (Map.Entry<String, Path> member : dataDirs.entrySet()) {
      ExistingMemberDirectory.requireFree(
          member.getValue(), Optional.ofNullable(walDirs.get(member.getKey())));
    }
  }

  /** Whether a data directory is missing, empty, or has only what an interrupted sink has left. */
  public static boolean isFree(Path dataDir) throws IOException {
    return ExistingMemberDirectory.isFree(dataDir);
  }

  private static void requireKnownNames(ClusterSpec cluster, Map<String, Path> dataDirs) {
    String known =
        cluster.members().stream().map(MemberSpec::name).collect(Collectors.joining(", "));
    for (String name : dataDirs.keySet()) {
      if (cluster.members().stream().noneMatch(member -> member.name().equals(name))) {
        throw new LodestoneException(
            "member " + name + " is not in the cluster", "the cluster's members are " + known);
      }
    }
    if (dataDirs.isEmpty()) {
      throw new LodestoneException(
          "no member was selected to write a directory for", "the cluster's members are " + known);
    }
  }

  @Override
  public void accept(StreamItem item) throws IOException {
    builder.accept(item);
    if (item instanceof RevisionRecord row) {
      uncopiedBytes += row.value().size();
      if (uncopiedBytes >= copyEveryBytes) {
        uncopiedBytes = 0;
        copyWhatIsThere();
      }
    } else if (item instanceof StreamItem.AuthState auth) {
      authEnabled = auth.enabled();
    } else if (item instanceof StreamItem.Complete complete) {
      revision = complete.revision();
    }
  }

  private void copyWhatIsThere() throws IOException {
    checkBeginning();
    for (DatabaseCopy copy : copies) {
      copy.catchUp();
    }
  }

  private void checkBeginning() {
    if (beginnings != builder.beginnings()) {
      beginnings = builder.beginnings();
      copies.forEach(DatabaseCopy::restart);
    }
  }

  @Override
  public long commit() throws IOException {
    ClusterSpec named = new ClusterSpec(token.get(), cluster.members());
    List<Member> members = named.membersById();
    long index = authEnabled ? firstIndex.choose(rules.startRevision(revision)) : 0;
    NewClusterLog log =
        new NewClusterLog(
            named.clusterId(),
            members,
            index,
            holdsLeases ? LeaseCheckpoints.holds(builder.leases()) : List.of());
    long complete =
        builder.finishMember(new RecordedRaftState(log.index(), NewClusterLog.TERM, members));
    builder.close();
    checkBeginning();
    for (DatabaseCopy copy : copies) {
      copy.finish();
    }
    for (int i = 0; i < directories.size(); i++) {
      directories.get(i).writeLog(log, named.memberId(owners.get(i)));
    }
    for (MemberDirectory directory : directories) {
      directory.publish();
    }
    return complete;
  }

  @Override
  public void close() throws IOException {
    try {
      builder.close();
    } finally {
      discard();
    }
  }

  private void discard() throws IOException {
    for (DatabaseCopy copy : copies) {
      copy.close();
    }
    for (MemberDirectory directory : directories) {
      directory.discard();
    }
  }

  /**
   * Copies the database of one new member for another member, while the database is still being
   * written. All its pages are written once and never change. So a page can be copied, and brought
   * to disk, as soon as it is written. Only the first pages, the meta pages, are written and copied
   * last. Confined to one thread.
   */
  private static final class DatabaseCopy implements AutoCloseable {
    private final Path original;
    private final Path path;
    private final FileChannel channel;
    private final BackgroundSync sync;
    private long copied = BoltWriter.META_BYTES;

    /** {@code path} must not exist yet. */
    DatabaseCopy(Path original, Path path) throws IOException {
      this.original = original;
      this.path = path;
      this.channel =
          BulkFiles.openUnchecked(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      this.sync = new BackgroundSync(path, channel);
    }

    /** Called when the database was begun again. */
    void restart() {
      copied = BoltWriter.META_BYTES;
    }

    /** Copies everything that was written since the last call. */
    void catchUp() throws IOException {
      try (FileChannel from = FileChannel.open(original, StandardOpenOption.READ)) {
        copyFrom(from, copied, from.size());
        copied = Math.max(copied, from.size());
      }
    }

    /**
     * Called when the database is complete. When this returns, the copy is complete too, and on
     * disk.
     */
    void finish() throws IOException {
      try (FileChannel from = FileChannel.open(original, StandardOpenOption.READ)) {
        copyFrom(from, copied, from.size());
        copyFrom(from, 0, BoltWriter.META_BYTES);
        channel.truncate(from.size());
      }
      sync.finish();
    }

    private void copyFrom(FileChannel from, long start, long end) throws IOException {
      if (end - start > BoltWriter.META_BYTES) {
        DiskReserve.requireRoom(path, end - start);
      }
      try {
        channel.position(start);
        for (long at = start; at < end; ) {
          at += from.transferTo(at, end - at, channel);
        }
      } catch (IOException e) {
        throw new IOException("cannot write " + path + ": " + e.getMessage(), e);
      }
      sync.written(Math.max(0, end - start));
    }

    @Override
    public void close() throws IOException {
      sync.close();
      channel.close();
    }
  }
}
