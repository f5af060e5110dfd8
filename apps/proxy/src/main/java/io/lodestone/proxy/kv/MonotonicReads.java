package io.lodestone.proxy.kv;

import com.google.protobuf.Message;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.Effect;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.util.stream.Stream;

/**
 * Keeps the revisions of serializable reads from going back, as they can after a change of members.
 * A read that is older than an earlier one is repeated as a linearizable read. Confined to the
 * proxy thread.
 */
public final class MonotonicReads implements UnaryHandler {
  private final UnaryHandler next;
  private long newestRevision;

  public MonotonicReads(UnaryHandler next) {
    this.next = next;
  }

  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    if (!(request.message() instanceof RangeRequest || request.message() instanceof TxnRequest)) {
      return next.call(request, callback);
    }
    Read read = new Read(request, callback.rewriting(this::record));
    read.start();
    return read;
  }

  private RawMessage record(RawMessage response) {
    newestRevision = Math.max(newestRevision, response.revision());
    return response;
  }

  private static Message linearizable(Message read) {
    if (read instanceof RangeRequest range) {
      return range.toBuilder().setSerializable(false).build();
    }
    TxnRequest.Builder txn = ((TxnRequest) read).toBuilder();
    Stream.concat(txn.getSuccessBuilderList().stream(), txn.getFailureBuilderList().stream())
        .forEach(operation -> operation.getRequestRangeBuilder().setSerializable(false));
    return txn.build();
  }

  private final class Read implements Cancellable {
    private final UnaryRequest request;
    private final UnaryCallback callback;
    private final long leastRevision = newestRevision;
    private Cancellable first = Cancellable.DONE;
    private Cancellable second = Cancellable.DONE;

    Read(UnaryRequest request, UnaryCallback callback) {
      this.request = request;
      this.callback = callback;
    }

    void start() {
      first = next.call(request, UnaryCallback.of(this::check, callback::onFailure));
    }

    private void check(RawMessage response) {
      if (request.effect() == Effect.READ && response.revision() < leastRevision) {
        second = next.call(request.with(linearizable(request.message())), callback);
      } else {
        callback.onResponse(response);
      }
    }

    @Override
    public void cancel() {
      first.cancel();
      second.cancel();
    }
  }
}
