package io.lodestone.proxy.kv;

import io.grpc.Status;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.Effect;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * Refuses ranges that would return more than a number of keys at once. It asks the cluster for that
 * many at most, and fails the call if there are more. A transaction that writes is not checked,
 * since it cannot be refused afterwards. Stateless.
 */
public final class RangeLimiter implements UnaryHandler {
  private final long mostKeys;
  private final UnaryHandler next;

  /**
   * @param mostKeys 0 for no limit
   */
  public RangeLimiter(long mostKeys, UnaryHandler next) {
    this.mostKeys = mostKeys;
    this.next = next;
  }

  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    if (request.message() instanceof RangeRequest range && mayExceed(range)) {
      return next.call(
          request.with(range.toBuilder().setLimit(mostKeys).build()),
          callback.rewriting(this::checkRange));
    }
    if (mostKeys > 0
        && request.effect() == Effect.READ
        && request.message() instanceof TxnRequest txn) {
      return next.call(
          request.with(limited(txn)), callback.rewriting(response -> checkTxn(txn, response)));
    }
    return next.call(request, callback);
  }

  private boolean mayExceed(RangeRequest range) {
    return mostKeys > 0
        && !range.getRangeEnd().isEmpty()
        && !range.getCountOnly()
        && (range.getLimit() <= 0 || range.getLimit() > mostKeys);
  }

  private TxnRequest limited(TxnRequest txn) {
    TxnRequest.Builder limited = txn.toBuilder();
    Stream.concat(
            limited.getSuccessBuilderList().stream(), limited.getFailureBuilderList().stream())
        .filter(operation -> mayExceed(operation.getRequestRange()))
        .forEach(operation -> operation.getRequestRangeBuilder().setLimit(mostKeys));
    return limited.build();
  }

  private RawMessage checkRange(RawMessage response) {
    requireComplete(response.parse(RangeResponse.parser()));
    return response;
  }

  private RawMessage checkTxn(TxnRequest txn, RawMessage response) {
    TxnResponse results = response.parse(TxnResponse.parser());
    List<RequestOp> executed = results.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    for (int i = 0; i < results.getResponsesCount(); i++) {
      if (mayExceed(executed.get(i).getRequestRange())) {
        requireComplete(results.getResponses(i).getResponseRange());
      }
    }
    return response;
  }

  private void requireComplete(RangeResponse range) {
    if (range.getMore()) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(
              "lodestone proxy: the range has more than "
                  + mostKeys
                  + " keys; read it in pages, with a limit of at most "
                  + mostKeys)
          .asRuntimeException();
    }
  }
}
