package io.lodestone.backup.notify;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Receives what is posted to it, on loopback. Thread-safe. */
public final class WebhookServer implements AutoCloseable {
  /** What makes each URL a secret. */
  public static final String TOKEN = "t0ps3cret";

  private final HttpServer server;
  private final Map<String, List<String>> bodies = new ConcurrentHashMap<>();
  private final AtomicInteger refusals = new AtomicInteger();

  public WebhookServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::take);
    server.start();
  }

  private void take(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      boolean refused = !body.isEmpty() && refusals.getAndUpdate(n -> Math.max(0, n - 1)) > 0;
      if (!refused) {
        bodiesOf(exchange.getRequestURI().getPath().split("/", -1)[1]).add(body);
      }
      exchange.sendResponseHeaders(refused ? 503 : 200, -1);
    }
  }

  public String url(String name) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name + "/" + TOKEN;
  }

  /** Answers so many of the next posts with 503. */
  public void refuse(int posts) {
    refusals.set(posts);
  }

  public List<String> bodiesOf(String name) {
    return bodies.computeIfAbsent(name, any -> new CopyOnWriteArrayList<>());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
