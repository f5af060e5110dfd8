package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.Differences;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.BulkFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/**
 * A snapshot of one member in a temporary file. If the hashes of two members differ, a comparison
 * of their snapshots finds the keys that differ. {@link #close} deletes the file. Confined to one
 * thread.
 */
final class MemberSnapshotFile implements AutoCloseable {
  private final Path file;
  private final EtcdDatabase database;

  private MemberSnapshotFile(Path file, EtcdDatabase database) {
    this.file = file;
    this.database = database;
  }

  /**
   * Copies the data of {@code member} alone.
   *
   * @param cluster a connection to its cluster
   * @param revision a revision that the copy must have; waits if the member does not have it yet.
   *     The copy may also have later ones
   */
  static MemberSnapshotFile of(
      EtcdConnection cluster, Endpoint member, long memberId, long revision, Path directory)
      throws IOException, InterruptedException {
    Path file = Files.createTempFile(directory, "member", ".db");
    Files.delete(file);
    try (EtcdConnection alone = cluster.pinned(member, memberId)) {
      write(alone, revision, file, directory);
      return new MemberSnapshotFile(file, EtcdDatabase.open(file));
    } catch (IOException | InterruptedException | RuntimeException e) {
      BulkFiles.delete(file);
      throw e;
    }
  }

  /** Copies the data of {@code member} as they are now. */
  static MemberSnapshotFile download(
      EtcdConnection cluster, Endpoint member, long memberId, Path directory)
      throws IOException, InterruptedException {
    Path file = Files.createTempFile(directory, "member", ".db");
    Files.delete(file);
    // On a shared connection, the caller's other requests would queue behind the snapshot's data.
    try (EtcdConnection alone = cluster.pinned(member, memberId)) {
      alone.downloadSnapshot(member, file);
      return new MemberSnapshotFile(file, EtcdDatabase.open(file));
    } catch (IOException | InterruptedException | RuntimeException e) {
      BulkFiles.delete(file);
      throw e;
    }
  }

  private static void write(EtcdConnection member, long revision, Path file, Path directory)
      throws IOException, InterruptedException {
    EtcdClusterSource source =
        new EtcdClusterSource(
            member, SnapshotFileSource::new, FollowOptions.in(directory), Clock.systemUTC());
    try (RevisionStream stream = source.openAtBase(Reason.REQUESTED);
        SnapshotFileSink sink = new SnapshotFileSink(file, StoreImportOptions.EXACT)) {
      StreamItem item = stream.next();
      while (!(item instanceof Complete mark && mark.revision() >= revision)) {
        sink.accept(item);
        item = stream.next();
      }
      sink.accept(item);
      sink.commit();
    }
  }

  long revision() throws IOException {
    return database.revision();
  }

  /** The HashKV of a member that is compacted at {@code compacted}. */
  HashKv hash(long compacted, long revision) throws IOException {
    return HashKv.of(database.rows(), compacted, revision);
  }

  /** The higher compact revision of both, -1 for none. */
  long compactRevision(MemberSnapshotFile other) throws IOException {
    return Math.max(database.compaction().scheduled(), other.database.compaction().scheduled());
  }

  /** The first keys in which both differ, up to {@code revision}; empty if there are none. */
  List<ByteString> differing(MemberSnapshotFile other, long revision, int limit)
      throws IOException {
    long compacted = compactRevision(other);
    if (compacted > revision) {
      throw new LodestoneException(
          "revision " + revision + " has been compacted: one side is compacted at " + compacted,
          "compare at a newer revision");
    }
    return new Differences(database.rows(), other.database.rows(), compacted, revision).keys(limit);
  }

  @Override
  public void close() throws IOException {
    try {
      database.close();
    } finally {
      BulkFiles.delete(file);
    }
  }
}
