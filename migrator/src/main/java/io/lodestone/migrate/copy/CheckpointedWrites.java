package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes the transactions of a {@link KeyCopy} to the destination. Each transaction also replaces
 * the copy's checkpoint, and applies only if nobody else has changed the checkpoint before. So if
 * the answer to a transaction is lost, the checkpoint shows whether the transaction was applied. If
 * a newer run has taken over the checkpoint, an older run that is still active can write nothing
 * more. Confined to one thread.
 */
final class CheckpointedWrites {
  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final ByteString key;
  private final String run = UUID.randomUUID().toString();
  private CopyCheckpoint checkpoint;
  private long modRevision;
  private long transactions;

  /** Fails if a copy must not begin. */
  interface FirstRunCheck {
    void run() throws InterruptedException;
  }

  private CheckpointedWrites(EtcdConnection destination, RetryingCalls calls, ByteString key) {
    this.destination = destination;
    this.calls = calls;
    this.key = key;
  }

  /**
   * Continues from the checkpoint of an earlier run, which can write no more from now on.
   *
   * @param fresh the checkpoint to begin with if nothing has been copied yet
   * @param check is run in that case, before anything is written
   */
  static CheckpointedWrites claim(
      EtcdConnection destination,
      RetryingCalls calls,
      ByteString key,
      CopyCheckpoint fresh,
      FirstRunCheck check)
      throws InterruptedException {
    CheckpointedWrites writes = new CheckpointedWrites(destination, calls, key);
    do {
      writes.startAt(fresh, check);
    } while (!writes.attempt(writes.guarded(List.of(), writes.checkpoint.value())));
    return writes;
  }

  /** Reads the present checkpoint, and continues from it. */
  private void startAt(CopyCheckpoint fresh, FirstRunCheck check) throws InterruptedException {
    Optional<KeyValue> found = read();
    modRevision = found.map(KeyValue::getModRevision).orElse(0L);
    CopyCheckpoint there =
        found.map(kv -> CopyCheckpoint.of(kv.getValue(), KeyText.of(key))).orElse(fresh);
    if (!there.source().equals(fresh.source()) || !there.prefix().equals(fresh.prefix())) {
      throw new LodestoneException(
              "the destination's key "
                  + KeyText.of(key)
                  + " belongs to a copy of cluster "
                  + there.source()
                  + ", prefix \""
                  + there.prefix()
                  + "\"",
              "choose another key for the checkpoint")
          .remediedBy(MigrationRemedy.CHECKPOINT_KEY);
    }
    Optional<CopyCheckpoint> continued = there.continuedAs(fresh);
    if (continued.isEmpty()) {
      check.run();
    }
    checkpoint = continued.orElse(fresh).by(run, 0);
  }

  CopyCheckpoint checkpoint() {
    return checkpoint;
  }

  long transactions() {
    return transactions;
  }

  /**
   * Writes {@code operations}, together with {@code next} as the checkpoint. When this returns,
   * they are written.
   */
  void apply(List<RequestOp> operations, CopyCheckpoint next) throws InterruptedException {
    CopyCheckpoint stamped = next.by(run, transactions + 1);
    TxnRequest txn = guarded(operations, stamped.value());
    while (!attempt(txn)) {
      Optional<KeyValue> there = read();
      if (there.isPresent() && there.get().getValue().equals(stamped.value())) {
        modRevision = there.get().getModRevision();
        break;
      }
      if (there.map(KeyValue::getModRevision).orElse(0L) != modRevision) {
        throw new LodestoneException(
                "another copy is writing to the same place and has taken over "
                    + KeyText.of(key)
                    + ", so this one stops",
                "run one copy per destination prefix, or give each its own checkpoint key")
            .remediedBy(MigrationRemedy.CHECKPOINT_KEY);
      }
    }
    checkpoint = stamped;
    transactions++;
  }

  private TxnRequest guarded(List<RequestOp> operations, ByteString checkpoint) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(modRevision))
        .addAllSuccess(operations)
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(checkpoint)))
        .build();
  }

  /** Tries a transaction. False if it was not applied, or if that is unknown. */
  private boolean attempt(TxnRequest txn) {
    try {
      var answer = destination.write(KVGrpc.getTxnMethod(), txn);
      if (answer.getSucceeded()) {
        modRevision = answer.getHeader().getRevision();
      }
      return answer.getSucceeded();
    } catch (LodestoneException e) {
      if (UnavailableException.isAbsence(e)) {
        return false;
      }
      throw e;
    }
  }

  private Optional<KeyValue> read() throws InterruptedException {
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    return calls.insist(() -> destination.read(KVGrpc.getRangeMethod(), get)).getKvsList().stream()
        .findFirst();
  }
}
