package io.lodestone.testkit.kine;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.ResponseOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.List;
import java.util.function.Supplier;

/** Serves ranges, and the transactions with which Kubernetes creates, updates and deletes. */
final class KineKv extends KVGrpc.KVImplBase {
  private final KineTable table;

  KineKv(KineTable table) {
    this.table = table;
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  static <A> void answer(StreamObserver<A> client, Supplier<A> answer) {
    try {
      client.onNext(answer.get());
      client.onCompleted();
    } catch (StatusRuntimeException e) {
      client.onError(e);
    }
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    answer(client, () -> read(request));
  }

  private RangeResponse read(RangeRequest request) {
    if (request.getSerializable() || request.getSortOrderValue() != 0) {
      throw Status.UNIMPLEMENTED
          .withDescription(
              (request.getSerializable() ? "serializable" : "sortOrder")
                  + " is not implemented by kine")
          .asRuntimeException();
    }
    synchronized (table) {
      List<KeyValue> found =
          table.list(
              request.getKey().toStringUtf8(),
              request.getRangeEnd().toStringUtf8(),
              request.getRevision());
      RangeResponse.Builder answer =
          RangeResponse.newBuilder().setHeader(header(table.revision())).setCount(found.size());
      if (request.getCountOnly() && !request.getRangeEnd().isEmpty()) {
        return answer.build();
      }
      long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
      return answer
          .addAllKvs(found.stream().limit(limit).toList())
          .setMore(found.size() > limit)
          .build();
    }
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    answer(client, () -> write(request));
  }

  private TxnResponse write(TxnRequest request) {
    if (request.getCompareCount() != 1
        || request.getCompare(0).getTarget() != Compare.CompareTarget.MOD
        || request.getSuccessCount() != 1) {
      throw Status.INVALID_ARGUMENT
          .withDescription("etcdserver: unsupported operations in txn request")
          .asRuntimeException();
    }
    Compare compare = request.getCompare(0);
    String key = compare.getKey().toStringUtf8();
    RequestOp change = request.getSuccess(0);
    ResponseOp.Builder result = ResponseOp.newBuilder();
    synchronized (table) {
      boolean matches =
          table.get(key).map(KeyValue::getModRevision).orElse(0L) == compare.getModRevision();
      if (!matches) {
        result.setResponseRange(read(RangeRequest.newBuilder().setKey(compare.getKey()).build()));
      } else if (change.hasRequestPut()) {
        table.append(
            KineTable.put(
                key, change.getRequestPut().getValue(), change.getRequestPut().getLease()));
        result.getResponsePutBuilder().setHeader(header(table.revision()));
      } else {
        table.append(KineTable.delete(key));
        result.getResponseDeleteRangeBuilder().setHeader(header(table.revision())).setDeleted(1);
      }
      return TxnResponse.newBuilder()
          .setHeader(header(table.revision()))
          .setSucceeded(matches)
          .addResponses(result)
          .build();
    }
  }
}
