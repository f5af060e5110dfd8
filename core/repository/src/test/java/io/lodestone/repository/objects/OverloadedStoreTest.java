package io.lodestone.repository.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server, or a proxy before it, that answers 503 or 429. */
final class OverloadedStoreTest {
  private static final ObjectStoreCredentials KEYS = new ObjectStoreCredentials("access", "secret");

  private final AtomicInteger refusals = new AtomicInteger(Integer.MAX_VALUE);
  private HttpServer server;
  private volatile int status = 503;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] page = "<html>busy</html>".getBytes(UTF_8);
      boolean refuses = refusals.getAndDecrement() > 0;
      if (!refuses) {
        LockSupport.parkNanos(Duration.ofMillis(3_500).toNanos()); // longer than the patience
      }
      exchange.getResponseHeaders().set("Content-Type", "text/html");
      exchange.sendResponseHeaders(refuses ? status : 200, page.length);
      exchange.getResponseBody().write(page);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {503, 429})
  @Tag("slow")
  @Tag("ci")
  void namesStatusOfProxyPage(int answered) {
    status = answered;
    String address = "minio://127.0.0.1:" + server.getAddress().getPort() + "/bucket?tls=false";
    try (ObjectStore store = ObjectStores.open(address, KEYS)) {
      assertThatThrownBy(() -> store.read("name", 0, 10).close())
          .isInstanceOfSatisfying(
              UnreachableStoreException.class,
              failure -> {
                assertThat(failure).hasMessageEndingWith("the server answered " + answered);
                assertThat(failure.hint()).contains("overloaded");
                assertThat(failure.isOverload()).isTrue();
              });
    }
  }

  @Test
  void opensNoFurtherConnectionToOverloadedServer() throws Exception {
    refusals.set(1);
    StoreAddress address =
        StorageBackends.parse(
                "s3://bucket?endpoint=http://127.0.0.1:" + server.getAddress().getPort())
            .orElseThrow();
    AtomicInteger clients = new AtomicInteger();
    try (ObjectStore store =
        new ReconnectingStore(
            () -> {
              clients.incrementAndGet();
              return address.clients(Optional.of(KEYS)).apply(10);
            })) {
      store.read("name", 0, 10).close();
    }

    assertThat(clients).hasValue(1);
  }
}
