package io.lodestone.ports.call;

import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Recognizes transactions that cannot write. Such transactions never go through the Raft log.
 * Stateless.
 */
public final class ReadOnlyTxns {
  private ReadOnlyTxns() {}

  /**
   * Whether a transaction contains only ranges; a nested transaction counts as writing, as in etcd.
   */
  public static boolean isReadOnly(TxnRequest txn) {
    return all(txn, RequestOp::hasRequestRange);
  }

  /** Whether every range may be answered from this member's state, however old. */
  public static boolean isSerializable(TxnRequest txn) {
    return all(txn, op -> op.hasRequestRange() && op.getRequestRange().getSerializable());
  }

  private static boolean all(TxnRequest txn, Predicate<RequestOp> condition) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .allMatch(condition);
  }
}
