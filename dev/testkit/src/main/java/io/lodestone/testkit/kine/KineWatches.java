package io.lodestone.testkit.kine;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The watches of one stream. Everything is sent under the lock of the table. */
final class KineWatches implements StreamObserver<WatchRequest> {
  private static final long BROADCAST = -1;

  private final KineTable table;
  private final StreamObserver<WatchResponse> client;
  private final Map<Long, Consumer<Event>> watches = new HashMap<>();
  private long lastId;

  KineWatches(KineTable table, StreamObserver<WatchResponse> client) {
    this.table = table;
    this.client = client;
    ((ServerCallStreamObserver<WatchResponse>) client).setOnCancelHandler(this::onCompleted);
  }

  @Override
  public void onNext(WatchRequest request) {
    synchronized (table) {
      if (request.hasCreateRequest()) {
        create(request.getCreateRequest(), ++lastId);
      } else if (request.hasCancelRequest()) {
        long id = request.getCancelRequest().getWatchId();
        Optional.ofNullable(watches.remove(id)).ifPresent(table::unwatch);
        client.onNext(response(id, 0).setCanceled(true).build());
      } else {
        client.onNext(response(BROADCAST, table.revision()).build());
      }
    }
  }

  private void create(WatchCreateRequest request, long id) {
    client.onNext(response(id, 0).setCreated(true).build());
    long start = request.getStartRevision();
    if (start > 0 && Math.max(1, start - 1) < table.compacted()) {
      client.onNext(
          response(id, table.revision())
              .setCanceled(true)
              .setCompactRevision(table.compacted())
              .setCancelReason("rpc error: code = OutOfRange desc = " + ErrorCode.COMPACTED.text())
              .build());
      return;
    }
    Consumer<Event> watcher =
        row -> {
          if (KineTable.isIn(
              row.getKv(), request.getKey().toStringUtf8(), request.getRangeEnd().toStringUtf8())) {
            client.onNext(response(id, row.getKv().getModRevision()).addEvents(row).build());
          }
        };
    watches.put(id, watcher);
    table.watch(start, watcher);
  }

  private static WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder().setWatchId(id).setHeader(KineKv.header(revision));
  }

  @Override
  public void onError(Throwable failure) {
    onCompleted();
  }

  @Override
  public void onCompleted() {
    synchronized (table) {
      watches.values().forEach(table::unwatch);
    }
  }
}
