package io.lodestone.migrate.lockstep;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;

/**
 * One operation of a transaction, and the first key that it changes. By this key, {@link
 * RevisionTxn} notices that two operations change the same key, which etcd accepts only in separate
 * nested transactions. Immutable.
 */
record TxnOperation(ByteString key, RequestOp request) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  static TxnOperation of(RevisionRecord record) {
    return record.tombstone() ? delete(record.key()) : put(record.keyValue());
  }

  static TxnOperation emptyPut(ByteString key) {
    return put(KeyValue.newBuilder().setKey(key).build());
  }

  private static TxnOperation put(KeyValue row) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(row.getKey())
            .setValue(row.getValue())
            .setLease(row.getLease())
            .build();
    return new TxnOperation(row.getKey(), RequestOp.newBuilder().setRequestPut(put).build());
  }

  private static TxnOperation delete(ByteString key) {
    return delete(DeleteRangeRequest.newBuilder().setKey(key).build());
  }

  /** Deletes every live key from {@code first} to {@code last}, both included. */
  static TxnOperation deleteAll(ByteString first, ByteString last) {
    return delete(
        DeleteRangeRequest.newBuilder().setKey(first).setRangeEnd(successor(last)).build());
  }

  private static TxnOperation delete(DeleteRangeRequest request) {
    return new TxnOperation(
        request.getKey(), RequestOp.newBuilder().setRequestDeleteRange(request).build());
  }

  /** The smallest key above {@code key}. */
  static ByteString successor(ByteString key) {
    return key.concat(ZERO);
  }
}
