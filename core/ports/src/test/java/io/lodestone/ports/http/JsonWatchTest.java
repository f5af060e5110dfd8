package io.lodestone.ports.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.config.RequestLimits;
import io.lodestone.ports.transport.ClientListener;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.ports.transport.RequestMemory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test's thread acts as the store's watch thread, and decides when a printer runs. */
@NullMarked
@Timeout(60)
final class JsonWatchTest {
  private static final RequestLimits LIMITS =
      new RequestLimits(0, 128, 1 << 20, 100, Duration.ZERO, Duration.ZERO, Duration.ZERO);

  private final EventLoops loops = new EventLoops(1);
  private final HttpClient client = HttpClient.newHttpClient();
  private final BlockingQueue<Runnable> printJobs = new LinkedBlockingQueue<>();
  private final BlockingQueue<Watch> opened = new LinkedBlockingQueue<>();
  private ClientListener listener;

  private static final class Watch implements StreamObserver<WatchRequest> {
    private final ServerCallStreamObserver<WatchResponse> out;
    private volatile CompletableFuture<Boolean> ready = new CompletableFuture<>();

    Watch(ServerCallStreamObserver<WatchResponse> out) {
      this.out = out;
      out.setOnReadyHandler(
          () -> {
            if (out.isReady()) {
              ready.complete(true);
            }
          });
    }

    void send(int id, int bytes) {
      out.onNext(
          WatchResponse.newBuilder().setWatchId(id).setCancelReason("x".repeat(bytes)).build());
    }

    @Override
    public void onNext(WatchRequest request) {
      send(1, 1);
    }

    @Override
    public void onError(Throwable failure) {
      ready.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }

  private final class Service extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
      Watch watch = new Watch((ServerCallStreamObserver<WatchResponse>) out);
      opened.add(watch);
      return watch;
    }
  }

  @BeforeEach
  void start() throws IOException {
    RequestMemory memory = new RequestMemory(new MemoryLimiter(1 << 20));
    JsonGateway gateway =
        new JsonGateway(List.of(new Service().bindService()), 1 << 20, memory, printJobs::add);
    HttpServerHandlers handlers =
        new HttpServerHandlers(new HttpPages(Map.of()), Optional.of(gateway), AllowedOrigins.ANY);
    ServerStreamTracer.Factory tracers =
        new ServerStreamTracer.Factory() {
          @Override
          public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {};
          }
        };
    ListenUrl url = ListenUrl.of(URI.create("http://127.0.0.1:0"));
    listener =
        new ClientListener(
            url, Optional.empty(), LIMITS, loops, List.of(), tracers, memory, handlers);
    listener.start();
  }

  @AfterEach
  void stop() {
    listener.close();
    loops.close();
  }

  @Test
  void servesOtherWatchesAndAppliesBackpressureWhileLargeEventAwaitsPrinter() throws Exception {
    Iterator<String> largeLines = open();
    Watch large = opened.take();
    Iterator<String> smallLines = open();
    Watch small = opened.take();

    large.send(2, 100_000);
    large.ready = new CompletableFuture<>();
    small.send(3, 10);

    assertThat(smallLines.next()).isEqualTo(line(3, 10));
    assertThat(printJobs).hasSize(1);
    assertThat(large.out.isReady()).isFalse();
    printJobs.remove().run();
    assertThat(largeLines.next()).isEqualTo(line(2, 100_000));
    assertThat(large.ready).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void keepsOrderWhenPrintersFinishOutOfOrder() throws Exception {
    Iterator<String> lines = open();
    Watch watch = opened.take();
    watch.send(2, 5000);
    watch.send(3, 10);
    watch.send(4, 5000);
    watch.out.onError(Status.UNAVAILABLE.asException());

    Runnable first = printJobs.remove();
    printJobs.remove().run();
    first.run();

    assertThat(List.of(lines.next(), lines.next(), lines.next()))
        .containsExactly(line(2, 5000), line(3, 10), line(4, 5000));
    assertThat(lines.next()).startsWith("{\"error\":");
    assertThat(lines).isExhausted();
  }

  private Iterator<String> open() throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(listener.url() + "/v3/watch"))
            .POST(BodyPublishers.ofString("{}"))
            .build();
    Iterator<String> lines = client.send(request, BodyHandlers.ofLines()).body().iterator();
    assertThat(lines.next()).isEqualTo(line(1, 1));
    return lines;
  }

  private static String line(int id, int bytes) {
    return "{\"result\":{\"watch_id\":\""
        + id
        + "\",\"cancel_reason\":\""
        + "x".repeat(bytes)
        + "\"}}";
  }
}
