package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Packs the puts and deletions of a {@link KeyCopy} into as few transactions as the destination's
 * limits allow. No transaction changes a key twice, since etcd refuses that. Confined to one
 * thread.
 */
final class TxnBatcher {
  private static final int MAX_BYTES = 512 << 10;

  private final CheckpointedWrites writes;
  private final CopiedLeases leases;
  private final int maxOperations;
  private final List<RequestOp> operations = new ArrayList<>();
  private final Set<ByteString> keys = new HashSet<>();
  private int bytes;
  private long puts;
  private long deletes;

  /**
   * @param maxTxnOps the destination's limit of operations in a transaction; one of them writes the
   *     checkpoint
   */
  TxnBatcher(CheckpointedWrites writes, CopiedLeases leases, int maxTxnOps) {
    this.writes = writes;
    this.leases = leases;
    this.maxOperations = maxTxnOps - 1;
  }

  long puts() {
    return puts;
  }

  long deletes() {
    return deletes;
  }

  boolean isEmpty() {
    return operations.isEmpty();
  }

  /** Whether changes of {@code more} still fit into the transaction that is being packed. */
  boolean fits(List<ByteString> more) {
    return operations.size() + more.size() <= maxOperations
        && bytes < MAX_BYTES
        && more.stream().noneMatch(keys::contains);
  }

  void put(PutRequest put) throws InterruptedException {
    puts++;
    add(
        RequestOp.newBuilder().setRequestPut(put).build(),
        put.getKey(),
        put.getKey().size() + put.getValue().size());
  }

  void delete(ByteString key) throws InterruptedException {
    deletes++;
    add(
        RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
            .build(),
        key,
        key.size());
  }

  private void add(RequestOp operation, ByteString key, int size) throws InterruptedException {
    if (!fits(List.of(key)) || (bytes > 0 && bytes + size > MAX_BYTES)) {
      flush(writes.checkpoint());
    }
    operations.add(operation);
    keys.add(key);
    bytes += size;
  }

  /**
   * Copies the leases of the operations that were added, and then writes these, with {@code next}
   * as the checkpoint.
   */
  void flush(CopyCheckpoint next) throws InterruptedException {
    Set<LeaseId> ended =
        leases.copy(
            operations.stream()
                .map(TxnBatcher::leaseOf)
                .filter(lease -> lease.value() != 0)
                .collect(Collectors.toSet()));
    // The source is about to delete the keys of an ended lease, and the copy follows.
    operations.replaceAll(put -> ended.contains(leaseOf(put)) ? withoutLease(put) : put);
    writes.apply(
        operations, next.at(next.revision(), next.complete(), next.leases() || leases.inUse()));
    discard();
  }

  private static LeaseId leaseOf(RequestOp operation) {
    return new LeaseId(operation.getRequestPut().getLease());
  }

  private static RequestOp withoutLease(RequestOp put) {
    return put.toBuilder().setRequestPut(put.getRequestPut().toBuilder().clearLease()).build();
  }

  /** Drops operations that were added and not written. Their changes will be read again. */
  void discard() {
    operations.clear();
    keys.clear();
    bytes = 0;
  }
}
