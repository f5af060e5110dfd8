package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.ClusterVersionSetRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.raftpb.SnapshotMetadata;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.log.LogEntry;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.peer.PeerMessage.Database;
import io.lodestone.replica.raft.LogPosition;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A database that the source's leader has sent, because its Raft log no longer reaches back far
 * enough for the replica.
 */
final class LeaderSnapshot {
  private final Path file;
  private final LogPosition end;

  LeaderSnapshot(Database database) {
    SnapshotMetadata metadata = database.message().getSnapshot().getMetadata();
    this.file = database.file();
    this.end = new LogPosition(metadata.getIndex(), metadata.getTerm());
  }

  /** The last Raft entry that the database contains. */
  LogPosition end() {
    return end;
  }

  /**
   * Converts the database into an engine's directory with the state at {@link #end}. The directory
   * appears atomically.
   *
   * @param clusterVersion which etcd 3.4 does not write into its database
   */
  void writeTo(Path target, EngineOptions options, String clusterVersion)
      throws IOException, InterruptedException {
    requireNothingAfter();
    Path seed = target.resolveSibling(target.getFileName() + ".seed");
    DurableFiles.deleteTree(seed);
    copyTo(seed);
    InternalRaftRequest version =
        InternalRaftRequest.newBuilder()
            .setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(clusterVersion))
            .build();
    try (Engine engine = Engine.open(seed, options)) {
      engine.apply(List.of(new LogEntry(end.index(), end.term(), version)), Durability.SYNCED);
    }
    DurableFiles.publish(seed, target);
  }

  /** Fails if the database has later entries than the one that the leader named. */
  private void requireNothingAfter() throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      if (database.consistentIndex() > end.index()) {
        throw new LodestoneException(
                "the leader sent a database that has entry "
                    + database.consistentIndex()
                    + " of its log, and said that it ends at "
                    + end.index(),
                "this release of etcd is unknown, so follow it with a watch")
            .remediedBy(ReplicaRemedy.WATCH_MODE);
      }
    }
  }

  private void copyTo(Path seed) throws IOException, InterruptedException {
    try (RevisionStream stream = new DownloadedSnapshot(file).openAtBase(Reason.INITIAL);
        EngineSink sink = new EngineSink(seed, StoreImportOptions.EXACT)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        sink.accept(item);
      }
      sink.commit();
    }
  }
}
