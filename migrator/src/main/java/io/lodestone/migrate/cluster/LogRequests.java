package io.lodestone.migrate.cluster;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestHeader;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.api.raftpb.ConfChangeType;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.revisions.RevisionRecord;
import java.util.List;

/** Encodes changes as the entries that etcd applies. They lack index and term. Stateless. */
public final class LogRequests {
  /** No client waits for the result, and no change of users makes the request outdated. */
  private static final RequestHeader AS_ROOT =
      RequestHeader.newBuilder()
          .setID(1)
          .setUsername("root")
          .setAuthRevision(Long.MAX_VALUE)
          .build();

  /** The entry with which a term begins. */
  public static final Entry NOTHING = Entry.newBuilder().setType(EntryType.EntryNormal).build();

  private LogRequests() {}

  /**
   * One revision. etcd checks the size and the keys of a transaction only before it proposes it.
   */
  public static Entry revision(List<RequestOp> changes) {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    return entry(
        changes.size() == 1 && changes.get(0).hasRequestPut()
            ? request.setPut(changes.get(0).getRequestPut())
            : request.setTxn(TxnRequest.newBuilder().addAllSuccess(changes)));
  }

  public static Entry transaction(TxnRequest txn) {
    return entry(InternalRaftRequest.newBuilder().setTxn(txn));
  }

  static Entry corruptAlarm(AlarmAction action, long member) {
    return entry(
        InternalRaftRequest.newBuilder()
            .setAlarm(
                AlarmRequest.newBuilder()
                    .setAction(action)
                    .setAlarm(AlarmType.CORRUPT)
                    .setMemberID(member)));
  }

  public static RequestOp change(RevisionRecord row) {
    if (row.tombstone()) {
      return RequestOp.newBuilder()
          .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(row.key()))
          .build();
    }
    KeyValue put = row.keyValue();
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(put.getKey())
                .setValue(put.getValue())
                .setLease(put.getLease()))
        .build();
  }

  public static Entry grant(LeaseId lease, long ttlSeconds) {
    return entry(
        InternalRaftRequest.newBuilder()
            .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(lease.value()).setTTL(ttlSeconds)));
  }

  public static Entry revoke(LeaseId lease) {
    return entry(
        InternalRaftRequest.newBuilder()
            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.value())));
  }

  public static Entry compact(long revision) {
    return entry(
        InternalRaftRequest.newBuilder()
            .setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
  }

  public static Entry removeMember(long id) {
    ConfChange change =
        ConfChange.newBuilder().setType(ConfChangeType.ConfChangeRemoveNode).setNodeId(id).build();
    return Entry.newBuilder()
        .setType(EntryType.EntryConfChange)
        .setData(change.toByteString())
        .build();
  }

  private static Entry entry(InternalRaftRequest.Builder request) {
    return NOTHING.toBuilder().setData(request.setHeader(AS_ROOT).build().toByteString()).build();
  }
}
