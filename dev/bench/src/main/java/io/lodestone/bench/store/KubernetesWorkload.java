package io.lodestone.bench.store;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The calls of Kubernetes' API servers, on 40 resources with 500 objects of 1 KiB each: 55 % read
 * an object, 40 % update one if it has not changed, 3 % create an event with a lease, 1 % grant
 * such a lease, and 1 % list a resource. Five watchers follow each resource with previous values.
 * Thread-safe.
 */
final class KubernetesWorkload implements Workload, AutoCloseable {
  private static final int RESOURCES = 40;
  private static final int OBJECTS = 500;
  private static final int WATCHERS = 200;
  private static final int VALUE_BYTES = 1 << 10;
  private static final int LEASE_SECONDS = 3600;
  private static final LeaseGrantRequest GRANT =
      LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();

  private final BenchRequests values = new BenchRequests(1, VALUE_BYTES);
  private final AtomicLongArray modRevisions = new AtomicLongArray(RESOURCES * OBJECTS);
  private final List<ClientCall<WatchRequest, byte[]>> watches = new ArrayList<>();
  private final AtomicReference<Status> watchEnd = new AtomicReference<>();
  private volatile long lease;

  /** Creates the objects, and starts the watchers. */
  KubernetesWorkload(List<ManagedChannel> connections) {
    lease = LeaseGrpc.newBlockingStub(connections.get(0)).leaseGrant(GRANT).getID();
    for (int first = 0; first < modRevisions.length(); first += OBJECTS / 5) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      IntStream.range(first, first + OBJECTS / 5).forEach(n -> txn.addSuccess(put(key(n), 0)));
      TxnResponse created = KVGrpc.newBlockingStub(connections.get(0)).txn(txn.build());
      IntStream.range(first, first + OBJECTS / 5)
          .forEach(n -> modRevisions.set(n, created.getHeader().getRevision()));
    }
    for (int watcher = 0; watcher < WATCHERS; watcher++) {
      watch(connections.get(watcher % connections.size()), watcher % RESOURCES);
    }
  }

  private static ByteString resource(int resource, char end) {
    return ByteString.copyFromUtf8("/registry/resource-" + resource + end);
  }

  private static ByteString key(int object) {
    return ByteString.copyFromUtf8(
        "/registry/resource-" + object / OBJECTS + "/default/object-" + object % OBJECTS);
  }

  private void watch(ManagedChannel connection, int resource) {
    ClientCall<WatchRequest, byte[]> call =
        connection.newCall(Call.undecoded(WatchGrpc.getWatchMethod()), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            watchEnd.set(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(resource(resource, '/'))
            .setRangeEnd(resource(resource, '0'))
            .setPrevKv(true);
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    watches.add(call);
  }

  @Override
  public void call(ManagedChannel connection, Consumer<Status> done) {
    int percentile = ThreadLocalRandom.current().nextInt(100);
    int object = ThreadLocalRandom.current().nextInt(modRevisions.length());
    if (percentile < 55) {
      read(connection, RangeRequest.newBuilder().setKey(key(object)), done);
    } else if (percentile < 95) {
      update(connection, object, done);
    } else if (percentile < 98) {
      createEvent(connection, done);
    } else if (percentile < 99) {
      Workload.send(
          connection, LeaseGrpc.getLeaseGrantMethod(), GRANT, made -> lease = made.getID(), done);
    } else {
      RangeRequest.Builder list =
          RangeRequest.newBuilder()
              .setKey(resource(object / OBJECTS, '/'))
              .setRangeEnd(resource(object / OBJECTS, '0'))
              .setLimit(OBJECTS);
      read(connection, list, done);
    }
  }

  private static void read(
      ManagedChannel connection, RangeRequest.Builder request, Consumer<Status> done) {
    Workload.send(connection, Call.GET, request.build().toByteArray(), response -> {}, done);
  }

  private void update(ManagedChannel connection, int object, Consumer<Status> done) {
    ByteString key = key(object);
    TxnRequest.Builder txn =
        guardedPut(key, modRevisions.get(object), 0)
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
    Workload.send(
        connection,
        KVGrpc.getTxnMethod(),
        txn.build(),
        response -> modRevisions.accumulateAndGet(object, modRevision(response), Math::max),
        done);
  }

  private static long modRevision(TxnResponse response) {
    return response.getSucceeded()
        ? response.getHeader().getRevision()
        : response.getResponses(0).getResponseRange().getKvs(0).getModRevision();
  }

  private void createEvent(ManagedChannel connection, Consumer<Status> done) {
    ByteString key =
        ByteString.copyFromUtf8(
            "/registry/events/default/" + Long.toHexString(ThreadLocalRandom.current().nextLong()));
    TxnRequest txn = guardedPut(key, 0, lease).build();
    Workload.send(connection, KVGrpc.getTxnMethod(), txn, response -> {}, done);
  }

  private TxnRequest.Builder guardedPut(ByteString key, long modRevision, long leaseId) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(modRevision))
        .addSuccess(put(key, leaseId));
  }

  private RequestOp.Builder put(ByteString key, long leaseId) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder().setKey(key).setValue(values.value()).setLease(leaseId));
  }

  /** Ends the watchers; an {@link IllegalStateException} if the server has ended one before. */
  @Override
  public void close() {
    Status early = watchEnd.get();
    watches.forEach(call -> call.cancel("the load is over", null));
    if (early != null) {
      throw new IllegalStateException("a watch has ended: " + early);
    }
  }
}
