package io.lodestone.conformance.robust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeRequest.SortOrder;
import io.lodestone.api.etcdserverpb.RangeRequest.SortTarget;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.conformance.Contestant;
import io.lodestone.conformance.Contestants;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests of a few bytes that touch very many keys, at a store with 288 MiB of heap: it answers,
 * or refuses, and lives.
 */
@Timeout(180)
@Tag("slow")
final class LargeRequestsTest {
  private static final int KEYS = Integer.getInteger("lodestone.large.keys", 150_000);
  private static final int VALUE_BYTES = 250;
  private static final int AT_ONCE = 500;
  private static final long LEASE = 7;
  private static final ByteString FIRST = ByteString.copyFromUtf8("/events/");
  private static final ByteString END = ByteString.copyFromUtf8("/events0");

  @TempDir Path folder;
  private Contestant store;
  private ManagedChannel channel;
  private KVBlockingStub kv;

  @BeforeEach
  void fill() throws Exception {
    store = Contestants.candidate().startHasty(folder, "--max-txn-ops=" + AT_ONCE);
    channel =
        NettyChannelBuilder.forTarget(store.endpoint())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    kv = KVGrpc.newBlockingStub(channel);
    LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
    ByteString value = ByteString.copyFrom(new byte[VALUE_BYTES]);
    for (int first = 0; first < KEYS; first += AT_ONCE) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + AT_ONCE; i++) {
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder().setKey(key(i)).setValue(value).setLease(LEASE)));
      }
      kv.txn(txn.build());
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/events/%07d", number));
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
  }

  private static RequestOp op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  private static RequestOp put(String key) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    store.close();
  }

  @Test
  void aStoreAnswersOrRefusesThemAndLives() throws Exception {
    listAll();
    listInTransactions();
    deleteAll();
  }

  private void listAll() throws Exception {
    RangeResponse newest =
        kv.range(
            all()
                .setSortTarget(SortTarget.MOD)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1)
                .build());
    assertThat(newest.getKvs(0).getModRevision()).isEqualTo(newest.getHeader().getRevision());
    assertThat(newest.getCount()).isEqualTo(KEYS);
    RangeResponse last =
        kv.range(
            all()
                .setSortTarget(SortTarget.KEY)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(3)
                .build());
    assertThat(last.getKvsList())
        .extracting(kv -> kv.getKey())
        .containsExactly(key(KEYS - 1), key(KEYS - 2), key(KEYS - 3));
    long half = newest.getHeader().getRevision() / 2;
    assertThat(kv.range(all().setMaxModRevision(half).setLimit(10).build()).getKvsCount())
        .isEqualTo(10);
    assertThat(kv.range(all().setKeysOnly(true).build()).getKvsCount()).isEqualTo(KEYS);
    RangeResponse everything = kv.range(all().build());
    assertThat(everything.getKvsCount()).isEqualTo(KEYS);
    assertThat(everything.getKvs(KEYS / 2).getKey()).isEqualTo(key(KEYS / 2));
    assertThat(everything.getKvs(KEYS / 2).getValue().size()).isEqualTo(VALUE_BYTES);
    assertThat(json()).isGreaterThan((long) KEYS * VALUE_BYTES);
  }

  /** The length of all keys as JSON. */
  private long json() throws IOException, InterruptedException {
    Base64.Encoder base64 = Base64.getEncoder();
    String request =
        "{\"key\":\""
            + base64.encodeToString(FIRST.toByteArray())
            + "\",\"range_end\":\""
            + base64.encodeToString(END.toByteArray())
            + "\"}";
    var response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(URI.create("http://" + store.endpoint() + "/v3/kv/range"))
                    .POST(BodyPublishers.ofString(request))
                    .build(),
                BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).endsWith("}],\"count\":\"" + KEYS + "\"}");
    return response.body().length();
  }

  /** What does not fit is refused before it changes anything. */
  private void listInTransactions() throws Exception {
    int lists = 128;
    TxnRequest.Builder wide = TxnRequest.newBuilder().addSuccess(put("wide"));
    for (int i = 0; i < lists; i++) {
      wide.addSuccess(op(all().setLimit(1000)));
    }
    List<ListenableFuture<TxnResponse>> answers =
        Stream.generate(() -> KVGrpc.newFutureStub(channel).txn(wide.build())).limit(10).toList();
    for (ListenableFuture<TxnResponse> answer : answers) {
      assertThat(orRefused(answer).map(TxnResponse::getResponsesCount).orElse(lists + 1))
          .isEqualTo(lists + 1);
    }
    long before = kv.range(all().setCountOnly(true).build()).getHeader().getRevision();
    TxnRequest tooLarge =
        TxnRequest.newBuilder()
            .addSuccess(put("too large"))
            .addSuccess(op(all()))
            .addSuccess(op(all()))
            .addSuccess(op(all()))
            .build();
    assertThatThrownBy(() -> kv.txn(tooLarge))
        .hasMessage("RESOURCE_EXHAUSTED: etcdserver: response is too large");
    assertThat(kv.range(all().setCountOnly(true).build()).getHeader().getRevision())
        .isEqualTo(before);
  }

  private static Optional<TxnResponse> orRefused(ListenableFuture<TxnResponse> answer)
      throws InterruptedException {
    try {
      return Optional.of(answer.get());
    } catch (ExecutionException e) {
      assertThat(((StatusRuntimeException) e.getCause()).getStatus().getCode())
          .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      return Optional.empty();
    }
  }

  /** Watchers see one revision, whether or not they take it in fragments. */
  private void deleteAll() throws Exception {
    Deletions whole = new Deletions(false);
    Deletions fragments = new Deletions(true);
    LeaseGrpc.newBlockingStub(channel)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build());
    assertThat(whole.last.get(60, TimeUnit.SECONDS)).isEqualTo(KEYS);
    assertThat(fragments.last.get(60, TimeUnit.SECONDS)).isEqualTo(KEYS);
    assertThat(whole.responses.get()).isEqualTo(1);
    assertThat(fragments.responses.get()).isGreaterThan(1);
    RangeResponse left = kv.range(all().setCountOnly(true).build());
    assertThat(left.getCount()).isZero();
    assertThat(
            kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build())
                .getDeleted())
        .isZero();
  }

  /** Counts the events of one revision. */
  private final class Deletions implements StreamObserver<WatchResponse> {
    private final CompletableFuture<Integer> last = new CompletableFuture<>();
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final List<Long> revisions = new ArrayList<>();
    private int events;
    private final AtomicInteger responses = new AtomicInteger();

    Deletions(boolean fragment) throws Exception {
      WatchGrpc.newStub(channel)
          .watch(this)
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(FIRST)
                          .setRangeEnd(END)
                          .setFragment(fragment))
                  .build());
      created.get(10, TimeUnit.SECONDS);
    }

    @Override
    public void onNext(WatchResponse response) {
      if (response.getCreated()) {
        created.complete(null);
        return;
      }
      responses.incrementAndGet();
      events += response.getEventsCount();
      revisions.add(response.getEvents(0).getKv().getModRevision());
      if (!response.getFragment()) {
        assertThat(revisions).containsOnly(revisions.get(0));
        last.complete(events);
      }
    }

    @Override
    public void onError(Throwable failure) {
      last.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
