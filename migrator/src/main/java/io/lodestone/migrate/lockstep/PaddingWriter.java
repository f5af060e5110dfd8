package io.lodestone.migrate.lockstep;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.Compare.CompareResult;
import io.lodestone.api.etcdserverpb.Compare.CompareTarget;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Makes many consecutive revisions with the same writes on the destination cluster. Since all their
 * transactions are equal, their order does not matter, and they are sent concurrently. Each of them
 * also puts the padding key (see {@link PaddingKeys}). A transaction that arrives after the last of
 * these revisions has no effect, since it first compares the padding key's mod revision. The
 * padding key's version grows by one with each revision. If the cluster's revision has grown by
 * more, another client has written. Confined to the replaying thread.
 */
final class PaddingWriter {
  private static final int UNDER_WAY = 192;

  /**
   * Fewer revisions are made one by one, since concurrent ones need a further request to check
   * them.
   */
  private static final long FEW = 8;

  private static final long DEADLINE_SECONDS = 30;

  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final OrderedTxnWriter writes;
  private final PaddingKeys pads;
  private long version;

  PaddingWriter(
      EtcdConnection destination, RetryingCalls calls, OrderedTxnWriter writes, PaddingKeys pads) {
    this.destination = destination;
    this.calls = calls;
    this.writes = writes;
    this.pads = pads;
    this.version = pads.found().map(KeyValue::getVersion).orElse(0L);
  }

  /**
   * When this returns, the destination is at {@code to}, by revisions that put the pad and {@code
   * keys}.
   *
   * @param from the revision that is next
   */
  void run(long from, long to, List<ByteString> keys) throws InterruptedException {
    long next = from;
    if (version == 0) {
      one(next++, keys);
    }
    if (to - next >= FEW) {
      many(next, to, keys);
      return;
    }
    while (next <= to) {
      one(next++, keys);
    }
  }

  private void many(long from, long to, List<ByteString> keys) throws InterruptedException {
    TxnRequest txn = txn(to, keys);
    long before = from - 1;
    for (long reached = before; reached < to; ) {
      long known = reached;
      boolean failed = send(to - reached, txn);
      reached = madeSince(before, to);
      if (failed && reached == known) {
        writes.attempt(to, txn); // says what is the matter
        reached = madeSince(before, to);
      }
    }
    version += to - before;
  }

  private void one(long revision, List<ByteString> keys) throws InterruptedException {
    writes.apply(revision, txn(revision, keys));
    pads.putAt(pads.pad());
    version++;
  }

  private TxnRequest txn(long last, List<ByteString> keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(compare(CompareResult.LESS, last));
    if (version > 0) {
      txn.addCompare(compare(CompareResult.GREATER, 0)); // none of ours that comes late
    }
    return txn.addAllSuccess(RevisionTxn.puts(last, pads.pad(), keys)).build();
  }

  private Compare compare(CompareResult result, long modRevision) {
    return Compare.newBuilder()
        .setKey(pads.pad())
        .setTarget(CompareTarget.MOD)
        .setResult(result)
        .setModRevision(modRevision)
        .build();
  }

  /** Sends {@code count} transactions and waits for the responses; returns whether one failed. */
  private boolean send(long count, TxnRequest txn) throws InterruptedException {
    KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(destination.channel(writes.leader()));
    Semaphore free = new Semaphore(UNDER_WAY);
    Outcome outcome = new Outcome(free);
    for (long sent = 0; sent < count && !outcome.failed; sent++) {
      free.acquire();
      ListenableFuture<TxnResponse> answer =
          stub.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).txn(txn);
      Futures.addCallback(answer, outcome, MoreExecutors.directExecutor());
    }
    free.acquire(UNDER_WAY);
    if (outcome.failed) {
      writes.dropLeader();
    }
    return outcome.failed;
  }

  /** Single results are ignored: the padding key's version counts all of them. */
  private static final class Outcome implements FutureCallback<TxnResponse> {
    private final Semaphore free;
    private volatile boolean failed;

    Outcome(Semaphore free) {
      this.free = free;
    }

    @Override
    public void onSuccess(TxnResponse answer) {
      free.release();
    }

    @Override
    public void onFailure(Throwable failure) {
      failed = true;
      free.release();
    }
  }

  /**
   * The destination's revision; fails unless the padding key was put once for each new revision.
   */
  private long madeSince(long before, long to) throws InterruptedException {
    RangeRequest request = RangeRequest.newBuilder().setKey(pads.pad()).build();
    RangeResponse answer = calls.insist(() -> destination.read(KVGrpc.getRangeMethod(), request));
    long reached = answer.getHeader().getRevision();
    long puts = answer.getKvsCount() == 0 ? 0 : answer.getKvs(0).getVersion() - version;
    if (reached > to || puts != reached - before) {
      throw writes.diverged(to, reached);
    }
    return reached;
  }
}
