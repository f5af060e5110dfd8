package io.lodestone.server.kv;

import com.google.common.base.Throwables;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.RangeChunks;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeStreamResponse;
import io.lodestone.ports.call.Caller;
import io.lodestone.server.call.UnaryResponses;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Serves one RangeStream call: reads a chunk whenever the client is ready for one. Between chunks
 * it holds no read view, so a compaction past its revision ends it, as in etcd. Thread-safe.
 */
@NullMarked
final class RangeStreamCall {
  private final ServerCallStreamObserver<RangeStreamResponse> out;
  private final RangeChunks chunks;
  private final RangeReads reads;
  private final ResponseMemoryLimit memory;
  private final OverdueResponses overdue = OverdueResponses.current();
  private final Caller caller = Caller.current();

  /** Set while a chunk is being read, and for good once the call has ended. */
  private final AtomicBoolean busy = new AtomicBoolean();

  private volatile Runnable chunkTaken = () -> {};

  RangeStreamCall(
      RangeRequest request,
      StreamObserver<RangeStreamResponse> out,
      RangeReads reads,
      ResponseMemoryLimit memory) {
    this.out = (ServerCallStreamObserver<RangeStreamResponse>) out;
    this.chunks = new RangeChunks(request);
    this.reads = reads;
    this.memory = memory;
  }

  /** Must be called before the call's handler returns. */
  void start() {
    out.setOnReadyHandler(this::readIfReady);
    out.setOnCancelHandler(() -> chunkTaken.run());
    out.setOnCloseHandler(() -> chunkTaken.run());
    readIfReady();
  }

  private void readIfReady() {
    if (out.isReady() && !out.isCancelled() && busy.compareAndSet(false, true)) {
      chunkTaken.run();
      read();
    }
  }

  /** This member has the first chunk's revision, so later ones need not wait for the leader. */
  private void read() {
    RangeRequest next =
        chunks.isFirst() ? chunks.next() : chunks.next().toBuilder().setSerializable(true).build();
    try {
      var unused =
          overdue
              .readWhenCaughtUp(RangeAnswer::sizeBytes, () -> reads.range(caller, next))
              .thenAccept(this::send)
              .exceptionally(
                  failure -> {
                    fail(failure);
                    return null;
                  });
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void send(RangeAnswer page) {
    RangeStreamResponse chunk = chunks.accept(page.toResponse());
    chunkTaken = memory.countUntilTaken(page.sizeBytes(), overdue);
    out.onNext(chunk);
    if (out.isCancelled()) {
      chunkTaken.run();
    } else if (chunks.isDone()) {
      out.onCompleted();
    } else {
      busy.set(false);
      readIfReady();
    }
  }

  private void fail(Throwable failure) {
    boolean tooLarge =
        Throwables.getRootCause(failure) instanceof StoreException refusal
            && refusal.code() == ErrorCode.RESPONSE_TOO_LARGE;
    if (tooLarge && chunks.shrink()) {
      read();
    } else {
      UnaryResponses.fail(out, failure);
    }
  }
}
