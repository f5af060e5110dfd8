package io.lodestone.etcdfile.wal;

import io.lodestone.api.ClusterId;
import io.lodestone.api.etcdserverpb.Metadata;
import io.lodestone.api.walpb.Snapshot;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the Raft log of a member that was added to a cluster and has received nothing yet.
 *
 * <p>etcd ignores its {@code --initial-cluster} flags once it has a log. On this one it waits for
 * the leader to send it everything, even if its flags say to start a new cluster.
 */
@NullMarked
public final class JoiningMemberLog {
  private JoiningMemberLog() {}

  /** Writes the log into an existing, empty directory. When this returns, it is on disk. */
  public static void write(Path walDirectory, ClusterId clusterId, long memberId)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    WalWriter wal = new WalWriter(bytes);
    wal.write(
        RecordType.METADATA,
        Metadata.newBuilder().setNodeID(memberId).setClusterID(clusterId.value()).build());
    wal.write(RecordType.SNAPSHOT, Snapshot.newBuilder().setIndex(0).setTerm(0).build());
    Files.write(
        PrivateFiles.createFile(walDirectory.resolve(NewClusterLog.WAL_FILE)),
        bytes.toByteArray(),
        StandardOpenOption.SYNC);
    DurableFiles.syncDirectory(walDirectory);
  }
}
