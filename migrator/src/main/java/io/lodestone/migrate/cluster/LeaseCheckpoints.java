package io.lodestone.migrate.cluster;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.LeaseCheckpoint;
import io.lodestone.api.etcdserverpb.LeaseCheckpointRequest;
import io.lodestone.api.etcdserverpb.RequestHeader;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import java.util.Collection;

/** Encodes lease checkpoints as the log entry that etcd applies. Stateless. */
public final class LeaseCheckpoints {
  /** etcd crashes on a request without an id. No client waits for this one. */
  private static final RequestHeader HEADER = RequestHeader.newBuilder().setID(1).build();

  private LeaseCheckpoints() {}

  /**
   * Returns an entry without index and term, of at most 24 bytes for each lease. etcd skips the
   * leases that do not exist.
   *
   * @param remainingSeconds 0 deletes the checkpoints
   */
  public static Entry entry(Collection<LeaseId> leases, long remainingSeconds) {
    LeaseCheckpointRequest.Builder checkpoints = LeaseCheckpointRequest.newBuilder();
    for (LeaseId lease : leases) {
      checkpoints.addCheckpoints(
          LeaseCheckpoint.newBuilder().setID(lease.value()).setRemainingTTL(remainingSeconds));
    }
    InternalRaftRequest request =
        InternalRaftRequest.newBuilder().setHeader(HEADER).setLeaseCheckpoint(checkpoints).build();
    return Entry.newBuilder()
        .setType(EntryType.EntryNormal)
        .setData(request.toByteString())
        .build();
  }
}
