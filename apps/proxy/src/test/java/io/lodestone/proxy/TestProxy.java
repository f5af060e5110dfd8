package io.lodestone.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy in this process, and the clients that a test has opened to it. */
final class TestProxy implements AutoCloseable {
  static final String TOKEN = "s3cret ü";

  final ProxyAdminClient admin;
  private final ProxyServer server;
  private final List<TestClient> clients = new CopyOnWriteArrayList<>();

  TestProxy(List<String> endpoints, Path dataDir) throws IOException {
    this(config(endpoints, dataDir));
  }

  TestProxy(ProxyConfig.Builder config) throws IOException {
    server = ProxyServer.start(config.build());
    admin =
        new ProxyAdminClient(
            Endpoint.parse(endpoint()), ClientOptions.of(endpoint()), Optional.of(TOKEN));
  }

  static ProxyConfig.Builder config(List<String> endpoints, Path dataDir) {
    return ProxyConfig.builder(ClientOptions.of(endpoints.toArray(String[]::new)), dataDir)
        .adminToken(TOKEN);
  }

  /** Stock etcd that does not sync, since no test here needs its disk. */
  static EtcdCluster.Plan etcd(Path folder) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder)
        .flags(
            "--unsafe-no-fsync",
            "--bcrypt-cost=4",
            "--heartbeat-interval=50",
            "--election-timeout=500");
  }

  String endpoint() {
    return "127.0.0.1:" + server.url().port();
  }

  TestClient client() {
    TestClient client = new TestClient(endpoint());
    clients.add(client);
    return client;
  }

  /** {@code host:port} of the member that gets the calls. */
  String member() {
    return admin.status().getMember().replace("http://", "");
  }

  /** The value of a line of the metrics, named without {@code lodestone_proxy_}. */
  double metric(String name) throws IOException {
    String start = "lodestone_proxy_" + name + " ";
    return page("/proxy/metrics")
        .lines()
        .filter(line -> line.startsWith(start))
        .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
        .findFirst()
        .orElse(0);
  }

  void awaitMetric(String name, double value) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(TestClient.TIMEOUT)
        .untilAsserted(() -> assertThat(metric(name)).as(name).isEqualTo(value));
  }

  /** The body of a page, whatever its status. */
  String page(String path) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection) URI.create("http://" + endpoint() + path).toURL().openConnection();
    try (InputStream body =
        http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
      return new String(body.readAllBytes(), UTF_8);
    } finally {
      http.disconnect();
    }
  }

  @Override
  public void close() {
    clients.forEach(TestClient::close);
    admin.close();
    server.close();
  }
}
