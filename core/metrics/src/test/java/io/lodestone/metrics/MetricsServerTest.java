package io.lodestone.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.exporter.httpserver.HealthyHandler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetricsServerTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private final PrometheusRegistry registry = new PrometheusRegistry();

  private MetricsServer open(InetSocketAddress address) {
    return MetricsServer.open(
        address, "the setting", "test-metrics", registry, Map.of("/health", new HealthyHandler()));
  }

  private static HttpResponse<String> get(MetricsServer server, String path)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void servesTheMetricsAndTheOwnersPagesOnly() throws Exception {
    Counter.builder().name("puts_total").register(registry).inc(3);

    try (MetricsServer server = open(ANY_PORT)) {
      assertThat(get(server, "/metrics").body())
          .contains("puts_total 3.0")
          .containsPattern("lodestone_build_info\\{commit=\".+\",version=\".+\"} 1");
      assertThat(get(server, "/health").statusCode()).isEqualTo(200);
      assertThat(get(server, "/").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void anAddressInUseIsRefusedWithTheNameOfItsSetting() {
    try (MetricsServer first = open(ANY_PORT)) {
      assertThatThrownBy(() -> open(first.address()))
          .isInstanceOfSatisfying(
              LodestoneException.class, e -> assertThat(e.hint()).endsWith("change the setting"));
    }
  }
}
