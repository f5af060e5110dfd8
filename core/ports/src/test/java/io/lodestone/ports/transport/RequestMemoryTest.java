package io.lodestone.ports.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.config.RequestLimits;
import io.lodestone.ports.http.AllowedOrigins;
import io.lodestone.ports.http.HttpPages;
import io.lodestone.ports.http.HttpServerHandlers;
import io.lodestone.ports.http.JsonGateway;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RequestMemoryTest {
  private static final int LARGE_BYTES = 600_000;
  private static final String REFUSAL = "etcdserver: too many requests";
  private static final RequestLimits LIMITS =
      new RequestLimits(0, 128, 1 << 20, 100, Duration.ZERO, Duration.ZERO, Duration.ZERO);

  private final EventLoops loops = new EventLoops(1);

  /** Requests that wait for their answers. */
  private final BlockingQueue<StreamObserver<PutResponse>> pending = new LinkedBlockingQueue<>();

  private ClientListener listener;
  private ManagedChannel channel;

  private final class Service extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
      pending.add(out);
    }
  }

  @BeforeEach
  void start() throws IOException {
    RequestMemory memory = new RequestMemory(new MemoryLimiter(1_000_000));
    JsonGateway gateway =
        new JsonGateway(List.of(new Service().bindService()), LIMITS.maxMessageBytes(), memory);
    listener =
        new ClientListener(
            ListenUrl.of(URI.create("http://127.0.0.1:0")),
            Optional.empty(),
            LIMITS,
            loops,
            List.of(new Service().bindService()),
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new ServerStreamTracer() {};
              }
            },
            memory,
            new HttpServerHandlers(
                new HttpPages(Map.of()), Optional.of(gateway), AllowedOrigins.ANY));
    listener.start();
    URI url = URI.create(listener.url().toString());
    channel = NettyChannelBuilder.forAddress("127.0.0.1", url.getPort()).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    listener.close();
    loops.close();
  }

  private ListenableFuture<PutResponse> put(int valueBytes) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    return KVGrpc.newFutureStub(channel).put(PutRequest.newBuilder().setValue(value).build());
  }

  private void answer() throws InterruptedException {
    answer(pending.take());
  }

  private static void answer(StreamObserver<PutResponse> out) {
    out.onNext(PutResponse.getDefaultInstance());
    out.onCompleted();
  }

  private CompletableFuture<HttpResponse<String>> post(int valueBytes) {
    String json = "{\"value\":\"" + "A".repeat(valueBytes) + "\"}";
    return HttpClient.newHttpClient()
        .sendAsync(
            HttpRequest.newBuilder(URI.create(listener.url() + "/v3/kv/put"))
                .POST(BodyPublishers.ofString(json))
                .build(),
            BodyHandlers.ofString());
  }

  @Test
  void largeRequestsAreRefusedWhileOthersWaitForTheirAnswers() throws Exception {
    ListenableFuture<PutResponse> first = put(LARGE_BYTES);
    StreamObserver<PutResponse> waits = pending.take();

    ListenableFuture<PutResponse> refused = put(LARGE_BYTES);
    ListenableFuture<PutResponse> small = put(10);
    answer();

    assertThatThrownBy(refused::get).hasMessageEndingWith("RESOURCE_EXHAUSTED: " + REFUSAL);
    assertThat(small.get()).isNotNull();
    answer(waits);
    assertThat(first.get()).isNotNull();

    ListenableFuture<PutResponse> next = put(LARGE_BYTES);
    answer();
    assertThat(next.get()).isNotNull();
  }

  @Test
  void requestsInJsonCountAsWell() throws Exception {
    ListenableFuture<PutResponse> first = put(LARGE_BYTES);
    StreamObserver<PutResponse> waits = pending.take();

    HttpResponse<String> refused = post(LARGE_BYTES).get();

    assertThat(refused.statusCode()).isEqualTo(429);
    assertThat(refused.body()).contains(REFUSAL);
    answer(waits);
    assertThat(first.get()).isNotNull();

    CompletableFuture<HttpResponse<String>> next = post(LARGE_BYTES / 2);
    answer();
    assertThat(next.get().statusCode()).isEqualTo(200);
  }
}
