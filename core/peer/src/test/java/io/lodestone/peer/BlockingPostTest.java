package io.lodestone.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BlockingPostTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final BlockingPost post = new BlockingPost(Optional.empty(), Duration.ofSeconds(30));
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  private record Request(int clientPort, String sender, String body) {}

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.createContext("/", this::answerWithTheStatusInThePath);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void messagesShareAConnection() throws Exception {
    assertThat(send(204, "first")).isEqualTo(204);
    assertThat(send(204, "second")).isEqualTo(204);

    int port = requests.get(0).clientPort();
    assertThat(requests)
        .containsExactly(new Request(port, "a1", "first"), new Request(port, "a1", "second"));
  }

  @Test
  void aRefusalIsAStatusAndTheNextMessageArrives() throws Exception {
    assertThat(send(403, "refused")).isEqualTo(403);
    assertThat(send(204, "taken")).isEqualTo(204);

    assertThat(requests).extracting(Request::body).containsExactly("refused", "taken");
  }

  @Test
  void aRedirectIsNotFollowed() throws Exception {
    assertThat(send(307, "message")).isEqualTo(307);

    assertThat(requests).hasSize(1);
  }

  @Test
  void anInterruptedThreadSendsNothing() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> send(204, "message")).isInstanceOf(InterruptedException.class);
    assertThat(requests).isEmpty();
  }

  @Test
  void theLargestMessageToASilentMemberTimesOut() throws IOException {
    BlockingPost hasty = new BlockingPost(Optional.empty(), Duration.ofMillis(200));
    try (ServerSocket silent = new ServerSocket(0, 1, LOOPBACK)) {
      URI url = url(silent.getLocalPort(), "raft");

      assertThatThrownBy(() -> hasty.send(url, Map.of(), new byte[BlockingPost.MOST_BYTES]))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  private int send(int status, String message) throws IOException, InterruptedException {
    return post.send(
        url(server.getAddress().getPort(), Integer.toString(status)),
        Map.of("X-Server-From", "a1"),
        message.getBytes(StandardCharsets.UTF_8));
  }

  private static URI url(int port, String path) {
    return URI.create("http://" + LOOPBACK.getHostName() + ":" + port + "/" + path);
  }

  private void answerWithTheStatusInThePath(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(
          new Request(
              exchange.getRemoteAddress().getPort(),
              exchange.getRequestHeaders().getFirst("X-Server-From"),
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
      int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
      exchange.getResponseHeaders().add("Location", "/204");
      byte[] reason = status == 204 ? new byte[0] : "refused".getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, reason.length == 0 ? -1 : reason.length);
      exchange.getResponseBody().write(reason);
    }
  }
}
