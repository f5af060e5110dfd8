package io.lodestone.etcdfile.replay;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the keys whose state the requests in a Raft log may read or change, whatever the results
 * of their compares are. A few other keys may seem to be among them. Memory grows only with the
 * ranges and leases in the requests, not with the single keys. Confined to one thread.
 */
final class TouchedKeys {
  private final KeySuperset keys = new KeySuperset();
  private final KeySuperset values = new KeySuperset();
  private final Set<Long> leases = new HashSet<>();
  private boolean permissionsMatter;

  /**
   * Called when permissions are checked from now on: the user of a lease must be allowed to write
   * all its keys.
   */
  void permissionsMatter() {
    permissionsMatter = true;
  }

  void add(InternalRaftRequest request) {
    if (request.hasPut()) {
      put(request.getPut());
    }
    if (request.hasDeleteRange()) {
      keys.add(RequestRanges.range(request.getDeleteRange()));
    }
    if (request.hasTxn()) {
      txn(request.getTxn());
    }
    if (request.hasLeaseRevoke()) {
      lease(request.getLeaseRevoke().getID());
    }
    if (request.hasAuthEnable()) {
      permissionsMatter();
    }
  }

  boolean isKey(ByteString key) {
    return keys.contains(key);
  }

  boolean isValue(ByteString key) {
    return values.contains(key);
  }

  boolean anyLease() {
    return !leases.isEmpty();
  }

  boolean isLease(long lease) {
    return leases.contains(lease);
  }

  private void put(PutRequest put) {
    KeyRange key = KeyRange.single(put.getKey());
    keys.add(key);
    if (put.getIgnoreValue()) {
      values.add(key);
    }
    if (permissionsMatter) {
      lease(put.getLease());
    }
  }

  /** Adds the keys of a lease; 0 is none. */
  private void lease(long lease) {
    if (lease != 0) {
      leases.add(lease);
    }
  }

  private void txn(TxnRequest txn) {
    for (Compare compare : txn.getCompareList()) {
      KeyRange range = RequestRanges.range(compare);
      keys.add(range);
      if (compare.getTarget() == Compare.CompareTarget.VALUE) {
        values.add(range);
      }
    }
    operations(txn.getSuccessList());
    operations(txn.getFailureList());
  }

  /** Adds the keys of nested operations. The protocol parser limits them to a hundred levels. */
  private void operations(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      if (operation.hasRequestPut()) {
        put(operation.getRequestPut());
      } else if (operation.hasRequestDeleteRange()) {
        keys.add(RequestRanges.range(operation.getRequestDeleteRange()));
      } else if (operation.hasRequestTxn()) {
        txn(operation.getRequestTxn());
      }
    }
  }
}
