package io.lodestone.auth;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import java.util.List;

/**
 * Checks whether one user may send a request, at one auth revision. Makes the checks in etcd's
 * order, which decides the error that is returned. Thread-safe if the given {@link AttachedKeys}
 * are.
 */
public final class Permissions {
  private final AuthView view;
  private final Identity who;
  private final AttachedKeys leaseKeys;
  private final AuthRules rules;

  public Permissions(AuthView view, Identity who, AttachedKeys leaseKeys) {
    this(view, who, leaseKeys, AuthRules.ETCD_3_5);
  }

  Permissions(AuthView view, Identity who, AttachedKeys leaseKeys, AuthRules rules) {
    this.view = view;
    this.who = who;
    this.leaseKeys = leaseKeys;
    this.rules = rules;
  }

  /** Checks a request. One that needs no permission on keys passes. */
  void check(InternalRaftRequest request) {
    if (request.hasPut()) {
      check(request.getPut());
    } else if (request.hasRange()) {
      check(request.getRange());
    } else if (request.hasDeleteRange()) {
      check(request.getDeleteRange());
    } else if (request.hasTxn()) {
      check(request.getTxn());
    } else if (request.hasLeaseRevoke()) {
      checkLeaseWritable(request.getLeaseRevoke().getID());
    }
  }

  private void check(PutRequest put) {
    view.checkPut(who, put.getKey());
    checkLeaseWritable(put.getLease());
    checkPrevious(put);
  }

  private void checkPrevious(PutRequest put) {
    if (put.getPrevKv()) {
      view.checkRange(who, KeyRange.single(put.getKey()));
    }
  }

  public void check(RangeRequest range) {
    view.checkRange(who, new KeyRange(range.getKey(), range.getRangeEnd()));
  }

  private void check(DeleteRangeRequest delete) {
    KeyRange range = new KeyRange(delete.getKey(), delete.getRangeEnd());
    view.checkDelete(who, range);
    if (delete.getPrevKv()) {
      view.checkRange(who, range);
    }
  }

  /** Checks all compares and both branches, whichever is taken. */
  public void check(TxnRequest txn) {
    if (!view.enabled()) {
      return;
    }
    for (Compare compare : txn.getCompareList()) {
      view.checkRange(who, new KeyRange(compare.getKey(), compare.getRangeEnd()));
    }
    check(txn.getSuccessList());
    check(txn.getFailureList());
  }

  /** Checks nested operations. The protocol parser limits them to a hundred levels. */
  private void check(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE -> check(operation.getRequestRange());
        case REQUEST_PUT -> checkWithin(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> checkWithin(operation.getRequestDeleteRange());
        case REQUEST_TXN -> {
          if (rules.checksNestedTransactions()) {
            check(operation.getRequestTxn());
          }
        }
        case REQUEST_NOT_SET -> {
          // An empty operation does nothing, so it needs no permission.
        }
      }
    }
  }

  private void checkWithin(PutRequest put) {
    if (rules.checksLeasesInTransactions()) {
      check(put);
      return;
    }
    view.checkPut(who, put.getKey());
    checkPrevious(put);
  }

  /** Checks the permission to read first, as etcd does within a transaction. */
  private void checkWithin(DeleteRangeRequest delete) {
    KeyRange range = new KeyRange(delete.getKey(), delete.getRangeEnd());
    if (delete.getPrevKv()) {
      view.checkRange(who, range);
    }
    view.checkDelete(who, range);
  }

  /**
   * Fails if the user may not write every key of the lease. This is needed to attach a key to it,
   * to renew it or to revoke it.
   */
  public void checkLeaseWritable(long lease) {
    if (lease == 0 || view.isAdmin(who)) {
      return;
    }
    for (ByteString key : leaseKeys.ofLease(lease)) {
      view.checkPut(who, key);
    }
  }

  /** Fails if the user may not read every key of the lease. This is needed to list its keys. */
  public void checkLeaseReadable(long lease) {
    if (lease == 0 || view.isAdmin(who)) {
      return;
    }
    for (ByteString key : leaseKeys.ofLease(lease)) {
      view.checkRange(who, KeyRange.single(key));
    }
  }
}
