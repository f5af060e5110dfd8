package io.lodestone.client;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import java.util.List;

/**
 * Finds out whether a cluster still has the history that was read from it. One that was restored
 * under its old id may have passed its old revision again, with other writes. Thread-safe.
 */
public record DivergenceProbe(EtcdConnection connection) {
  /**
   * Whether the cluster has certainly not made this change. False if it has compacted that
   * revision.
   *
   * @param change the last one of its revision
   */
  public boolean contradicts(RevisionRecord change) {
    if (Kine.isGap(change) && connection.isKine()) {
      return false;
    }
    try {
      List<KeyValue> found = read(change.key(), change.main());
      if (!change.tombstone()) {
        return !found.equals(List.of(change.keyValue()));
      }
      // A revision with several changes may have created the key that it deleted.
      return !found.isEmpty()
          || (change.revision().sub() == 0 && read(change.key(), change.main() - 1).isEmpty());
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.FUTURE_REVISION) {
        throw e;
      }
      return e.code() == ErrorCode.FUTURE_REVISION;
    }
  }

  private List<KeyValue> read(ByteString key, long revision) {
    return connection
        .range(RangeRequest.newBuilder().setKey(key).setRevision(revision).build())
        .getKvsList();
  }
}
