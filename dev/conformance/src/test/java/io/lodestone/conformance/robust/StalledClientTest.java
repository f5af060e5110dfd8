package io.lodestone.conformance.robust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.conformance.Contestant;
import io.lodestone.conformance.Contestants;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** One client asks for more than the store's memory, and reads nothing. The others go on. */
@Timeout(120)
@Tag("slow")
final class StalledClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int CALLS = 400;
  private static final ByteString KEY = ByteString.copyFromUtf8("large");
  private static final PutRequest WRITE =
      PutRequest.newBuilder()
          .setKey(KEY)
          .setValue(ByteString.copyFrom(new byte[1_000_000]))
          .build();
  private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY).build();

  @TempDir Path folder;
  private final Queue<Status.Code> outcomes = new ConcurrentLinkedQueue<>();
  private Contestant store;
  private ManagedChannel slow;
  private ManagedChannel other;

  @BeforeEach
  void start() throws Exception {
    store = Contestants.candidate().startHasty(folder);
    slow = connect();
    other = connect();
    kv().put(WRITE);
  }

  @AfterEach
  void stop() {
    slow.shutdownNow();
    other.shutdownNow();
    store.close();
  }

  @Test
  void unreadResponsesToWritesCostTheClientItsConnection() {
    TxnRequest writeAndRead =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(small()))
            .addSuccess(RequestOp.newBuilder().setRequestRange(READ))
            .build();
    for (int i = 0; i < CALLS; i++) {
      ClientCall<?, ?> unused = callWithoutReading(KVGrpc.getTxnMethod(), writeAndRead);
      kv().put(small()); // The responses of many writes at once would be refused.
    }

    await().atMost(TIMEOUT).until(() -> outcomes.contains(Status.Code.UNAVAILABLE));
    assertThat(outcomes).isSubsetOf(Status.Code.UNAVAILABLE, Status.Code.RESOURCE_EXHAUSTED);
    assertThat(kv().range(READ).getKvs(0).getValue()).isEqualTo(WRITE.getValue());
  }

  @Test
  void unreadWatchesOfLargeValuesHoldUpNoOtherWatch() {
    List<Watching> unread = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      unread.add(new Watching(slow).read(1));
      unread.get(i).watch("large", 0);
    }
    Watching quick = new Watching(other).read(Integer.MAX_VALUE);
    quick.watch("large", 0);
    await().atMost(TIMEOUT).until(() -> unread.stream().allMatch(one -> one.created.get() == 1));
    await().atMost(TIMEOUT).until(() -> quick.created.get() == 1);

    for (int i = 0; i < 5; i++) {
      kv().put(WRITE);
    }

    await().atMost(TIMEOUT).until(() -> quick.events.get() == 5);
    assertThat(kv().range(READ).getCount()).isOne();
  }

  /** Each watch begins after the one before, and so reads the history into memory of its own. */
  @Test
  void unreadWatchesOfTheHistoryHoldUpNoOtherWatch() {
    long revision = kv().put(WRITE).getHeader().getRevision();
    for (int i = 0; i < CALLS; i++) {
      Watching unread = new Watching(slow).read(1);
      unread.watch("large", revision);
      // After ten seconds of this, the store disconnects the client, which then connects again.
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(TIMEOUT)
          .until(() -> unread.created.get() == 1 || unread.ended.get());
    }

    Watching quick = new Watching(other).read(Integer.MAX_VALUE);
    quick.watch("large", revision);

    await().atMost(TIMEOUT).until(() -> quick.events.get() == 1);
  }

  /** Takes a minute: the kernel's buffers take a gigabyte of JSON before a connection stalls. */
  @Test
  @Timeout(330)
  @EnabledIfSystemProperty(named = "lodestone.stalled.gateway", matches = "true")
  void unreadWatchesAtTheGatewayHoldUpNoOtherWatch() throws IOException {
    try (Closer sockets = Closer.create()) {
      for (int i = 0; i < CALLS; i++) {
        watchAtTheGateway(sockets.register(new Socket()));
      }
      Watching quick = new Watching(other).read(Integer.MAX_VALUE);
      quick.watch("large", 0);
      await().atMost(TIMEOUT).until(() -> quick.created.get() == 1);

      for (int i = 0; i < 5; i++) {
        kv().put(WRITE);
      }

      await().atMost(Duration.ofMinutes(5)).until(() -> quick.events.get() == 5);
      assertThat(kv().range(READ).getKvs(0).getValue()).isEqualTo(WRITE.getValue());
    }
  }

  @Test
  void unreadRangeStreamsWaitForTheirClient() {
    List<ClientCall<?, ?>> calls = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      calls.add(callWithoutReading(KVGrpc.getRangeStreamMethod(), READ));
    }
    RangeRequest count = READ.toBuilder().setCountOnly(true).build();
    assertThat(KVGrpc.newBlockingStub(slow).range(count).getCount()).isOne();

    assertThat(kv().range(READ).getCount()).isOne();

    calls.forEach(call -> call.request(Integer.MAX_VALUE));
    await().atMost(TIMEOUT).until(() -> outcomes.size() == CALLS);
    assertThat(outcomes).containsOnly(Status.Code.OK);
  }

  /** Returns once the watch is created, and reads no further. */
  private void watchAtTheGateway(Socket socket) throws IOException {
    String key = Base64.getEncoder().encodeToString(KEY.toByteArray());
    String body = "{\"create_request\":{\"key\":\"" + key + "\"}}";
    String head = "POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length();
    HostAndPort address = HostAndPort.fromString(store.endpoint());
    socket.setReceiveBufferSize(4 << 10);
    socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
    socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
    assertThat(socket.getInputStream().readNBytes(12))
        .asString(StandardCharsets.US_ASCII)
        .isEqualTo("HTTP/1.1 200");
  }

  private ManagedChannel connect() {
    return NettyChannelBuilder.forTarget(store.endpoint())
        .usePlaintext()
        .flowControlWindow(64 << 10)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(other).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static PutRequest small() {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("small")).build();
  }

  private <Q, A> ClientCall<Q, A> callWithoutReading(MethodDescriptor<Q, A> method, Q request) {
    return UnreadCalls.start(slow, method, request, outcomes);
  }
}
