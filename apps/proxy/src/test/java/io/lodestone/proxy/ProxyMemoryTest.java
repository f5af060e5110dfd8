package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.settings.ListenAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients ask for far more than the proxy's memory. It runs in a process that ends if it needs
 * more.
 */
@Tag("slow")
final class ProxyMemoryTest extends SharedEtcdTestBase {
  private static final int CROWD = 200;
  private static final String MEGABYTE = "x".repeat(1_000_000);

  private ChildProcess proxy;
  private String endpoint;

  /** Arguments: the cluster, the address to listen on, and the data directory. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws Exception {
      try (ProxyServer server =
          ProxyServer.start(
              TestProxy.config(List.of(arguments[0]), Path.of(arguments[2]))
                  .listen(ListenAddress.parse(arguments[1]))
                  .build())) {
        System.out.println("listening on " + server.url());
        new CountDownLatch(1).await();
      }
    }
  }

  @BeforeAll
  void startProxy() throws Exception {
    endpoint = "127.0.0.1:" + FreePorts.take();
    List<String> memory =
        List.of(
            "-Xmx128m",
            "-Xmn24m",
            "-XX:MaxDirectMemorySize=256m",
            "-Dio.netty.allocator.numDirectArenas=1",
            "-XX:+ExitOnOutOfMemoryError");
    proxy =
        ChildProcess.start(
            JavaProgram.command(
                Main.class, memory, etcd.member(0).endpoint(), endpoint, folder.toString()),
            Map.of(),
            folder.resolve("proxy.log"));
    await().atMost(TestClient.TIMEOUT).until(() -> proxy.output().contains("listening on"));
  }

  @AfterEach
  void theProxyStillServes() throws IOException {
    assertThat(proxy.output()).doesNotContain("OutOf");
    try (TestClient client = new TestClient(endpoint)) {
      assertThat(client.put("alive", "")).isPositive();
    }
  }

  @AfterAll
  void stopProxy() {
    proxy.close();
  }

  @Test
  void hundredsReadOneLargeValueAtOnce() throws Exception {
    direct.put("large", MEGABYTE);
    try (TestClient client = new TestClient(endpoint)) {
      for (Status result :
          callAtOnce(client, KVGrpc.getRangeMethod(), number -> TestClient.key("large").build())) {
        assertThat(result).isEqualTo(Status.OK);
      }
    }
  }

  @Test
  void hundredsOfDifferentLargeReadsAndWritesAreAnsweredOrRefused() throws Exception {
    direct.put("large", MEGABYTE);
    PutRequest write = TestClient.putOf("large", MEGABYTE).build();
    try (TestClient client = new TestClient(endpoint)) {
      List<Status> reads =
          callAtOnce(
              client,
              KVGrpc.getRangeMethod(),
              number -> TestClient.key("large").setLimit(number + 1L).build());
      List<Status> writes = callAtOnce(client, KVGrpc.getPutMethod(), number -> write);

      for (List<Status> results : List.of(reads, writes)) {
        assertThat(results)
            .map(Status::getCode)
            .contains(Status.Code.OK)
            .isSubsetOf(Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED);
      }
    }
  }

  /** Keeps only the statuses, since the responses would not fit into this process either. */
  private static <Q, A> List<Status> callAtOnce(
      TestClient client, MethodDescriptor<Q, A> method, IntFunction<Q> requests) {
    List<CompletableFuture<Status>> results = new ArrayList<>();
    for (int number = 0; number < CROWD; number++) {
      CompletableFuture<Status> result = new CompletableFuture<>();
      ClientCall<Q, A> call =
          client
              .channel()
              .newCall(method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              result.complete(status);
            }
          },
          new Metadata());
      call.request(1);
      call.sendMessage(requests.apply(number));
      call.halfClose();
      results.add(result);
    }
    return results.stream().map(CompletableFuture::join).toList();
  }

  @Test
  void aClientThatReadsNoResponseHoldsUpOthersForSecondsOnly() throws Exception {
    direct.put("large", MEGABYTE);
    RangeRequest read = TestClient.key("large").build();
    ManagedChannel slow =
        NettyChannelBuilder.forTarget(endpoint).usePlaintext().flowControlWindow(64 << 10).build();
    try (TestClient client = new TestClient(endpoint)) {
      // Just more than the quarter of the memory that unread responses may take.
      for (int i = 0; i < 36; i++) {
        ClientCall<RangeRequest, RangeResponse> call =
            slow.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(read);
        call.halfClose();
      }
      RangeRequest count = read.toBuilder().setCountOnly(true).build();
      assertThat(KVGrpc.newBlockingStub(slow).range(count).getCount()).isOne();

      for (int i = 0; i < 10; i++) {
        KVBlockingStub kv =
            KVGrpc.newBlockingStub(client.channel()).withDeadlineAfter(30, TimeUnit.SECONDS);
        assertThat(kv.range(read).getCount()).isOne();
      }
    } finally {
      slow.shutdownNow();
    }
  }

  @Test
  void unreadWatchesOfALargeValueInTheHistoryWaitForTheirClient() throws Exception {
    long revision = direct.put("past/k", MEGABYTE);
    ManagedChannel slow =
        NettyChannelBuilder.forTarget(endpoint).usePlaintext().flowControlWindow(64 << 10).build();
    try {
      List<TestWatch> watches = new ArrayList<>();
      for (int i = 0; i < CROWD; i++) {
        // The ranges differ, so that each watch gets a copy of its own from the cluster.
        ByteString end = ByteString.copyFromUtf8("past/z" + i);
        watches.add(
            new TestWatch(slow, TestWatch.of("past/").setRangeEnd(end).setStartRevision(revision)));
      }

      watches.forEach(watch -> watch.stream.request());
      for (TestWatch watch : watches) {
        assertThat(watch.revisionsThrough(revision)).containsExactly(revision);
      }
    } finally {
      slow.shutdownNow();
    }
  }

  @Test
  void hundredsOfWatchersThatDoNotReadHoldUpNobody() throws Exception {
    String value = "x".repeat(20_000);
    long first = direct.put("deaf/k", value);
    for (int i = 0; i < 100; i++) {
      direct.put("deaf/k", value);
    }
    try (TestClient deaf = new TestClient(endpoint);
        TestClient client = new TestClient(endpoint)) {
      for (int i = 0; i < CROWD; i++) {
        deaf.watch("deaf/", i % 2 == 0 ? first : 0);
      }
      TestWatch quick = client.watch("deaf/", first);
      long last = 0;
      for (int i = 0; i < 200; i++) {
        last = direct.put("deaf/k", value);
      }

      assertThat(quick.revisionsThrough(last)).isEqualTo(TestWatch.revisions(first, last));
    }
  }
}
