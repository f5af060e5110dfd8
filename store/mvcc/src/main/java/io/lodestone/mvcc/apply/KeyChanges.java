package io.lodestone.mvcc.apply;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.Revision;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.keyspace.KeyBounds;
import io.lodestone.mvcc.keyspace.KeysAtRevision;
import io.lodestone.mvcc.keyspace.RangeQueries;
import io.lodestone.mvcc.lease.LeaseTable;
import io.lodestone.revisions.leases.LeaseEndings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies puts, deletes and transactions. A refused request has changed nothing, since everything
 * that can fail is checked first. As in etcd, the response to each operation within a transaction
 * has a header with the revision that the operation sees. The response to the request itself has no
 * header yet.
 */
final class KeyChanges {
  /** The number of keys that a deletion reads at once. If there are more, it is stored in parts. */
  private static final int KEYS_AT_ONCE = 1000;

  private final ApplyBatch batch;
  private final LeaseTable leases;

  KeyChanges(ApplyBatch batch, LeaseTable leases) {
    this.batch = batch;
    this.leases = leases;
  }

  PutResponse put(PutRequest request, ResponseBudget budget) {
    requireLease(request);
    requireKey(request);
    RevisionWriter writer = new RevisionWriter(batch);
    PutResponse response = put(request, writer, budget).build();
    writer.finish();
    return response;
  }

  private void requireLease(PutRequest request) {
    if (request.getLease() != 0 && !leases.exists(request.getLease())) {
      throw new StoreException(ErrorCode.LEASE_NOT_FOUND);
    }
  }

  private void requireKey(PutRequest request) {
    boolean needsKey = request.getIgnoreValue() || request.getIgnoreLease();
    if (needsKey && batch.head(request.getKey()).isEmpty()) {
      throw new StoreException(ErrorCode.KEY_NOT_FOUND);
    }
  }

  private PutResponse.Builder put(
      PutRequest request, RevisionWriter writer, ResponseBudget budget) {
    PutResponse.Builder response = PutResponse.newBuilder();
    ByteString value = request.getValue();
    long lease = request.getLease();
    if (request.getIgnoreValue() || request.getIgnoreLease() || request.getPrevKv()) {
      Optional<CurrentKeyValue> previous = batch.head(request.getKey());
      value = request.getIgnoreValue() ? previous.orElseThrow().keyValue().getValue() : value;
      lease = request.getIgnoreLease() ? previous.orElseThrow().lease() : lease;
      if (request.getPrevKv()) {
        previous.flatMap(budget::previous).ifPresent(response::setPrevKv);
      }
    }
    writer.put(request.getKey(), value, lease);
    return response;
  }

  DeleteRangeResponse delete(DeleteRangeRequest request, ResponseBudget budget) {
    RevisionWriter writer = new RevisionWriter(batch);
    DeleteRangeResponse response = delete(request, writer, budget).build();
    writer.finish();
    return response;
  }

  private DeleteRangeResponse.Builder delete(
      DeleteRangeRequest request, RevisionWriter writer, ResponseBudget budget) {
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    Consumer<CurrentKeyValue> delete =
        head -> {
          if (request.getPrevKv()) {
            budget.previous(head).ifPresent(response::addPrevKvs);
          }
          writer.delete(head);
          response.setDeleted(response.getDeleted() + 1);
        };
    if (request.getRangeEnd().isEmpty()) {
      batch.head(request.getKey()).ifPresent(delete);
    } else {
      deleteAll(KeyBounds.of(request.getKey(), request.getRangeEnd()), delete);
    }
    return response;
  }

  private void deleteAll(KeyBounds bounds, Consumer<CurrentKeyValue> delete) {
    List<CurrentKeyValue> doomed = firstOf(bounds);
    doomed.forEach(delete);
    while (doomed.size() == KEYS_AT_ONCE) {
      batch.spill();
      ByteString last = doomed.get(KEYS_AT_ONCE - 1).key();
      doomed = firstOf(new KeyBounds(KeyBounds.successor(last), bounds.to()));
      doomed.forEach(delete);
    }
  }

  private List<CurrentKeyValue> firstOf(KeyBounds bounds) {
    List<CurrentKeyValue> heads = new ArrayList<>();
    batch.keys().first(bounds, KEYS_AT_ONCE, heads::add);
    return heads;
  }

  /** Deletes the keys that exist among {@code keys}, in one revision. */
  void deleteAll(Iterable<ByteString> keys) {
    RevisionWriter writer = new RevisionWriter(batch);
    for (List<ByteString> some : Iterables.partition(keys, KEYS_AT_ONCE)) {
      if (some.size() < KEYS_AT_ONCE) {
        some.forEach(key -> batch.head(key).ifPresent(writer::delete));
      } else {
        batch.heads(some).forEach(head -> head.ifPresent(writer::delete));
      }
    }
    writer.finish();
  }

  /** Writes keys whose leases exist, in one revision. */
  void putAll(LeaseEndings.Keys keys) throws IOException {
    RevisionWriter writer = new RevisionWriter(batch);
    for (Optional<KeyValue> key = keys.next(); key.isPresent(); key = keys.next()) {
      writer.put(key.get().getKey(), key.get().getValue(), key.get().getLease());
      batch.spillIfLarge();
    }
    writer.finish();
  }

  RangeResponse range(RangeRequest request, ResponseBudget budget) {
    long at = request.getRevision();
    if (at > batch.revision()) {
      throw new StoreException(ErrorCode.FUTURE_REVISION);
    }
    if (at > 0 && at < batch.appliedState().compactRevision()) {
      throw new StoreException(ErrorCode.COMPACTED);
    }
    batch.settle(at);
    return answer(request, budget);
  }

  private RangeResponse answer(RangeRequest request, ResponseBudget budget) {
    if (!budget.isOpen()) {
      return RangeResponse.getDefaultInstance();
    }
    KeysAtRevision keys =
        request.getRevision() <= 0 ? batch.keys() : batch.at(request.getRevision());
    try {
      return TxnExecutor.response(RangeQueries.answer(request, keys, budget), budget).build();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.RESPONSE_TOO_LARGE) {
        throw e;
      }
      // The changes of the entry must not depend on the memory of a member. The budget remembers
      // the failure.
      return RangeResponse.getDefaultInstance();
    }
  }

  TxnResponse txn(TxnRequest request, ResponseBudget budget) {
    TxnBranch branch = TxnBranch.choose(request, batch.keys());
    branch.puts(
        put -> {
          requireKey(put);
          requireLease(put);
        });
    branch.checkRanges(batch.revision(), batch.appliedState().compactRevision());
    branch.ranges(range -> batch.settle(range.getRevision()));
    Writing run = new Writing(new RevisionWriter(batch), budget);
    TxnResponse response = run.run(branch).build();
    run.writer.finish();
    return response;
  }

  CompactionResponse compact(CompactionRequest request) {
    AppliedState applied = batch.appliedState();
    if (request.getRevision() <= applied.compactRevision()) {
      throw new StoreException(ErrorCode.COMPACTED);
    }
    if (request.getRevision() > applied.revision()) {
      throw new StoreException(ErrorCode.FUTURE_REVISION);
    }
    batch.compacted(request.getRevision());
    return CompactionResponse.getDefaultInstance();
  }

  /** A transaction that may write; its later operations see what it has written. */
  private final class Writing extends TxnExecutor {
    private final RevisionWriter writer;
    private final ResponseBudget budget;

    Writing(RevisionWriter writer, ResponseBudget budget) {
      this.writer = writer;
      this.budget = budget;
    }

    @Override
    RangeResponse range(RangeRequest request) {
      return answer(request, budget).toBuilder()
          .setHeader(header(writer.visibleRevision()))
          .build();
    }

    @Override
    PutResponse put(PutRequest request) {
      PutResponse.Builder response = KeyChanges.this.put(request, writer, budget);
      batch.spillIfLarge();
      return response.setHeader(header(writer.visibleRevision())).build();
    }

    @Override
    DeleteRangeResponse delete(DeleteRangeRequest request) {
      DeleteRangeResponse.Builder response = KeyChanges.this.delete(request, writer, budget);
      return response.setHeader(header(writer.visibleRevision())).build();
    }
  }

  /**
   * Writes the changes of one revision, numbered from sub revision 0. Without changes there is no
   * revision; {@link #finish} makes it the store's newest.
   */
  private static final class RevisionWriter {
    private final ApplyBatch batch;
    private final RowWriter rows;
    private final long main;
    private long sub;

    RevisionWriter(ApplyBatch batch) {
      this.batch = batch;
      this.rows = new RowWriter(batch);
      this.main = batch.revision() + 1;
    }

    /** The revision that reads within the transaction see: its own one from the first change on. */
    long visibleRevision() {
      return sub > 0 ? main : main - 1;
    }

    boolean hasChanges() {
      return sub > 0;
    }

    void put(ByteString key, ByteString value, long lease) {
      Optional<CurrentKeyValue> previous = batch.replaced(key);
      KeyValue.Builder next = KeyValue.newBuilder().setKey(key).setValue(value).setLease(lease);
      next.setModRevision(main);
      next.setCreateRevision(
          previous.map(head -> head.metadata().getCreateRevision()).orElse(main));
      next.setVersion(previous.map(head -> head.metadata().getVersion()).orElse(0L) + 1);
      rows.put(CurrentKeyValue.of(next.build(), sub), previous);
      batch.countPut((long) key.size() + value.size());
      sub++;
    }

    void delete(CurrentKeyValue head) {
      rows.delete(new Revision(main, sub), head.key(), Optional.of(head));
      batch.countDeletion();
      sub++;
    }

    void finish() {
      if (hasChanges()) {
        batch.advanceTo(batch.appliedState().atRevision(main));
      }
    }
  }
}
