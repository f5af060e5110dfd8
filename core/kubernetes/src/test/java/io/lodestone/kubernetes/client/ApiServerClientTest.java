package io.lodestone.kubernetes.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API server is a stand-in on loopback, which answers with one status after the other. */
final class ApiServerClientTest {
  private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();

  @TempDir Path folder;

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = "{\"versions\": []}".getBytes(UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(statuses.remove(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Test
  void repeatsRequestOnlyWhileServerIsOverloaded() throws IOException {
    statuses.addAll(List.of(200, 429, 503, 404, 200));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    try {
      String config =
          """
          clusters: [{name: a, cluster: {server: "http://127.0.0.1:%s"}}]
          users: [{name: a, user: {}}]
          contexts: [{name: a, context: {cluster: a, user: a}}]
          current-context: a
          """
              .formatted(server.getAddress().getPort());
      Path file = Files.writeString(folder.resolve("config"), config);
      ApiServerClient client =
          ApiServerClient.connect(Kubeconfig.read(List.of(file), Optional.empty()));

      assertThat(client.get("/object").status()).isEqualTo(404);
      assertThat(statuses).containsExactly(200);
    } finally {
      server.stop(0);
    }
  }
}
