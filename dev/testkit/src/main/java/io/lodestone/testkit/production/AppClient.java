package io.lodestone.testkit.production;

import com.google.common.collect.Lists;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The calls that the applications make. Names of keys are relative to {@link Applications#PREFIX}.
 * A failed call throws {@code StatusRuntimeException}. Thread-safe.
 *
 * @param route returns the channel for the next call
 */
record AppClient(Supplier<Channel> route) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int LEASES_PER_STREAM = 10;

  static KeyRange range(String prefix) {
    return KeyRange.prefix(key(prefix));
  }

  static ByteString key(String name) {
    return ByteString.copyFromUtf8(Applications.PREFIX + name);
  }

  RangeResponse list(String prefix) {
    KeyRange range = range(prefix);
    return kv().range(
            RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build());
  }

  /** Returns the revision of the write. Lease 0 means none. */
  @CanIgnoreReturnValue
  long put(String name, long lease) {
    return kv().put(putRequest(name, lease)).getHeader().getRevision();
  }

  void delete(String name) {
    kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(key(name)).build());
  }

  /** Creates the key unless it exists, and returns the lease that it has afterwards. */
  long putIfAbsent(String name, long lease) {
    TxnResponse response =
        kv().txn(
                TxnRequest.newBuilder()
                    .addCompare(
                        Compare.newBuilder()
                            .setKey(key(name))
                            .setTarget(Compare.CompareTarget.CREATE)
                            .setCreateRevision(0))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest(name, lease)))
                    .addFailure(
                        RequestOp.newBuilder()
                            .setRequestRange(RangeRequest.newBuilder().setKey(key(name))))
                    .build());
    return response.getSucceeded()
        ? lease
        : response.getResponses(0).getResponseRange().getKvs(0).getLease();
  }

  private static PutRequest putRequest(String name, long lease) {
    return PutRequest.newBuilder()
        .setKey(key(name))
        .setValue(ByteString.copyFromUtf8(Long.toString(System.nanoTime())))
        .setLease(lease)
        .build();
  }

  long grant(Duration ttl) {
    return leases()
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build())
        .getID();
  }

  boolean hasLease(long lease) {
    return leases()
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
            .getGrantedTTL()
        > 0;
  }

  /** Renews the leases, and returns those that the cluster does not have. */
  Set<Long> renew(Collection<Long> leases) {
    Set<Long> unknown = ConcurrentHashMap.newKeySet();
    renew(
        leases,
        response -> {
          if (response.getTTL() <= 0) {
            unknown.add(response.getID());
          }
        });
    return unknown;
  }

  /**
   * Renews the leases, and reports each answer even if others fail. They stand for many clients, so
   * they get several streams: a follower forwards a stream's renewals one by one.
   */
  void renew(Collection<Long> leases, Consumer<LeaseKeepAliveResponse> answers) {
    List<CompletableFuture<Status>> streams =
        Lists.partition(List.copyOf(leases), LEASES_PER_STREAM).stream()
            .map(some -> renewOnOneStream(some, answers))
            .toList();
    for (Status status : streams.stream().map(CompletableFuture::join).toList()) {
      if (!status.isOk()) {
        throw status.asRuntimeException();
      }
    }
  }

  private CompletableFuture<Status> renewOnOneStream(
      List<Long> leases, Consumer<LeaseKeepAliveResponse> answers) {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    StreamObserver<LeaseKeepAliveRequest> requests =
        LeaseGrpc.newStub(route.get())
            .withDeadlineAfter(TIMEOUT.plusMillis(200L * leases.size()))
            .leaseKeepAlive(new Responses<>(answers, ended));
    leases.forEach(id -> requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    requests.onCompleted();
    return ended;
  }

  /** Opens a watch. The result completes when the stream ends; cancel it to end the stream. */
  CompletableFuture<Status> watch(
      String prefix, long fromRevision, Consumer<WatchResponse> listener) {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(route.get()).watch(new Responses<>(listener, ended));
    KeyRange range = range(prefix);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(range.start())
                    .setRangeEnd(range.end())
                    .setStartRevision(fromRevision))
            .build());
    var unused =
        ended.whenComplete((status, cancelled) -> requests.onError(Status.CANCELLED.asException()));
    return ended;
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(route.get()).withDeadlineAfter(TIMEOUT);
  }

  private LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(route.get()).withDeadlineAfter(TIMEOUT);
  }

  private record Responses<T>(Consumer<T> listener, CompletableFuture<Status> ended)
      implements StreamObserver<T> {
    @Override
    public void onNext(T response) {
      listener.accept(response);
    }

    @Override
    public void onError(Throwable failure) {
      ended.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
      ended.complete(Status.OK);
    }
  }
}
