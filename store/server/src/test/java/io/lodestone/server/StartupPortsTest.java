package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the probes of Kubernetes, and clients, find at a member that starts or catches up. */
class StartupPortsTest {
  private static final int ROUNDS = 40;
  private static final int MOST_CONNECTIONS = 2_000;

  private final int port = FreePorts.take();

  @TempDir Path folder;

  @Test
  void aMemberThatCatchesUpLivesAndIsNotReady() throws Exception {
    try (StartupPorts ports = ports()) {
      ports.open();

      assertThat(get("/livez").statusCode()).isEqualTo(200);
      assertThat(get("/readyz").statusCode()).isEqualTo(503);
      assertThat(get("/readyz").body()).contains("linearizable_read failed", "catching up");
      assertThat(get("/health").statusCode()).isEqualTo(503);
      assertThat(get("/v3/kv/range").statusCode()).isEqualTo(503);
    }
  }

  @Test
  void clientsFindNobodyThereAndMayAskAnotherMember() throws Exception {
    try (StartupPorts ports = ports()) {
      ports.open();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
      try {
        assertThatThrownBy(
                () ->
                    KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(20, TimeUnit.SECONDS)
                        .range(RangeRequest.getDefaultInstance()))
            .isInstanceOfSatisfying(
                StatusRuntimeException.class,
                e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void theMemberTakesThePortsOver() throws Exception {
    StoreConfig config = config();
    try (StartupPorts ports = new StartupPorts(config)) {
      ports.open();
      assertThat(get("/livez").statusCode()).isEqualTo(200);
    }
    try (StoreServer store = StoreServer.start(config)) {
      assertThat(store.clientUrls()).hasSize(1);
      assertThat(get("/readyz").statusCode()).isEqualTo(200);
    }
  }

  /** A client that connects in the last moment would wait for an answer for ever. */
  @Test
  void noConnectionIsLeftBehind() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      List<Socket> connected = new CopyOnWriteArrayList<>();
      StartupPorts ports = ports();
      ports.open();
      Thread clients = new Thread(() -> connect(connected), "clients");
      clients.start();
      await().pollInterval(Duration.ofMillis(1)).until(() -> !connected.isEmpty());
      ports.close();
      clients.join();
      for (Socket socket : connected) {
        assertEnded(socket);
      }
    }
  }

  /** Again and again, until nobody listens. */
  private void connect(List<Socket> connected) {
    try {
      while (connected.size() < MOST_CONNECTIONS) {
        connected.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
    } catch (IOException e) {
      // the port is closed
    }
  }

  private static void assertEnded(Socket socket) throws IOException {
    try (socket) {
      socket.setSoTimeout(5_000);
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException e) {
      assertThat(e).hasMessageContaining("reset");
    }
  }

  private StartupPorts ports() throws Exception {
    return new StartupPorts(config());
  }

  private StoreConfig config() {
    String url = "http://127.0.0.1:" + port;
    return StoreConfig.read(
        List.of(
            "--data-dir=" + folder,
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:0"),
        Map.of());
  }

  private HttpResponse<String> get(String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
            BodyHandlers.ofString());
  }
}
