package io.lodestone.etcdfile.replay;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.LeaseCheckpoint;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.auth.AttachedKeys;
import io.lodestone.auth.AuthStore;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies committed requests to the state of a database exactly as an etcd member does, and returns
 * the changes. Deterministic. Confined to one thread.
 *
 * <p>What etcd refuses while applying (an unknown lease, a missing permission, an alarm) changes
 * nothing and takes no revision.
 */
final class LogReplay {
  private final ReplayedKeys keys;
  private final WalLeases leases;
  private final ReplayedAlarms alarms;
  private final AuthStore auth;
  private final AttachedKeys attachedKeys;
  private final ReplayedCompares compares;
  private final ApplyRules rules;
  private long revision;
  private Compaction compaction;

  /**
   * @param revision the store's revision
   */
  LogReplay(
      ReplayedKeys keys,
      WalLeases leases,
      ReplayedAlarms alarms,
      AuthStore auth,
      ApplyRules rules,
      long revision,
      Compaction compaction) {
    this.keys = keys;
    this.leases = leases;
    this.alarms = alarms;
    this.auth = auth;
    this.attachedKeys = AuthReplay.attachedKeys(keys);
    this.rules = rules;
    this.compares = new ReplayedCompares(keys);
    this.revision = revision;
    this.compaction = compaction;
  }

  /**
   * Applies a request while the items that it adds to the stream are read. All of them must be read
   * before the next request.
   *
   * @param at when the request was known to be applied
   */
  ItemReader<StreamItem> apply(InternalRaftRequest request, Instant at) throws IOException {
    if (!AuthReplay.apply(auth, request, attachedKeys)) {
      return nothing();
    }
    if (request.hasAlarm()) {
      alarms.apply(request.getAlarm());
    }
    if (request.hasLeaseCheckpoint()) {
      return checkpoint(request.getLeaseCheckpoint().getCheckpointsList());
    }
    return alarms.corrupt() ? nothing() : change(request, at);
  }

  private static ItemReader<StreamItem> nothing() {
    return ItemReader.of(List.of());
  }

  private ItemReader<StreamItem> change(InternalRaftRequest request, Instant at)
      throws IOException {
    if (request.hasPut()) {
      return put(request.getPut(), at);
    }
    if (request.hasDeleteRange()) {
      return revision(
          List.of(RequestOp.newBuilder().setRequestDeleteRange(request.getDeleteRange()).build()),
          at);
    }
    if (request.hasTxn()) {
      return txn(request.getTxn(), at);
    }
    if (request.hasCompaction()) {
      return compact(request.getCompaction().getRevision());
    }
    if (request.hasLeaseGrant() && !alarms.noSpace()) {
      return ItemReader.of(leases.grant(request.getLeaseGrant()).stream().toList());
    }
    return request.hasLeaseRevoke() ? revoke(request.getLeaseRevoke().getID(), at) : nothing();
  }

  private ItemReader<StreamItem> put(PutRequest request, Instant at) throws IOException {
    return alarms.noSpace() || !isApplicable(request)
        ? nothing()
        : revision(List.of(RequestOp.newBuilder().setRequestPut(request).build()), at);
  }

  private ItemReader<StreamItem> txn(TxnRequest request, Instant at) throws IOException {
    if (alarms.noSpace() && mayPut(request)) {
      return nothing();
    }
    List<RequestOp> operations = new ArrayList<>();
    select(request, operations);
    for (RequestOp operation : operations) {
      if (!isApplicable(operation)) {
        return nothing();
      }
    }
    return revision(operations, at);
  }

  /**
   * Adds the operations of the branches that are taken, in order. etcd evaluates all compares,
   * those of nested transactions too, before the first operation.
   */
  private void select(TxnRequest txn, List<RequestOp> selected) throws IOException {
    for (RequestOp operation : compares.hold(txn) ? txn.getSuccessList() : txn.getFailureList()) {
      if (operation.hasRequestTxn()) {
        select(operation.getRequestTxn(), selected);
      } else {
        selected.add(operation);
      }
    }
  }

  private boolean isApplicable(RequestOp operation) throws IOException {
    return operation.hasRequestPut()
        ? isApplicable(operation.getRequestPut())
        : !operation.hasRequestRange() || isReadable(operation.getRequestRange());
  }

  private boolean isApplicable(PutRequest put) throws IOException {
    boolean needsKey = put.getIgnoreValue() || put.getIgnoreLease();
    return (!needsKey || keys.get(put.getKey()).isPresent())
        && (put.getLease() == 0 || leases.exists(put.getLease()));
  }

  /**
   * Whether a read is possible. A read of a future revision, or of a compacted one, makes the
   * complete transaction fail.
   */
  private boolean isReadable(RangeRequest range) {
    return range.getRevision() <= 0
        || (range.getRevision() <= revision && range.getRevision() >= compaction.scheduled());
  }

  private ItemReader<StreamItem> compact(long at) {
    if (at <= compaction.scheduled() || at > revision) {
      return nothing();
    }
    compaction = new Compaction(at, compaction.finished());
    return ItemReader.of(List.of(compaction));
  }

  private ItemReader<StreamItem> revoke(long lease, Instant at) {
    if (!leases.exists(lease)) {
      return nothing();
    }
    leases.revoke(lease);
    return ItemReader.concat(
        List.of(
            complete(ReplayedRevision.revoking(lease, keys, revision + 1), at),
            ItemReader.of(List.of(new LeaseGone(new LeaseId(lease))))));
  }

  private ItemReader<StreamItem> checkpoint(List<LeaseCheckpoint> checkpoints) {
    List<StreamItem> items = new ArrayList<>();
    checkpoints.forEach(checkpoint -> leases.checkpoint(checkpoint).ifPresent(items::add));
    return ItemReader.of(items);
  }

  private ItemReader<StreamItem> revision(List<RequestOp> operations, Instant at) {
    return complete(new ReplayedRevision(keys, revision + 1, operations), at);
  }

  /** The changes of the next revision, and its mark. Without changes, there is no revision. */
  private ItemReader<StreamItem> complete(ReplayedRevision next, Instant at) {
    return () -> {
      Optional<RevisionRecord> change = next.next();
      if (change.isPresent() || next.isEmpty() || revision == next.main()) {
        return change.map(record -> record);
      }
      revision = next.main();
      return Optional.of(new Complete(revision, at));
    };
  }

  /** Whether any branch of the transaction, taken or not, has a put that the quota applies to. */
  private boolean mayPut(TxnRequest txn) {
    return mayPut(txn.getSuccessList()) || mayPut(txn.getFailureList());
  }

  private boolean mayPut(List<RequestOp> operations) {
    return operations.stream()
        .anyMatch(
            operation ->
                operation.hasRequestPut()
                    || (rules.checksNestedTransactions()
                        && operation.hasRequestTxn()
                        && mayPut(operation.getRequestTxn())));
  }
}
