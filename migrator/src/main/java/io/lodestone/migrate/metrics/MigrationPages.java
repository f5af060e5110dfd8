package io.lodestone.migrate.metrics;

import io.lodestone.metrics.MetricsServer;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.prometheus.metrics.exporter.httpserver.DefaultHandler;
import io.prometheus.metrics.exporter.httpserver.HealthyHandler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A migration's page {@code /metrics}, with the index and health pages of a Prometheus exporter.
 */
@NullMarked
public final class MigrationPages {
  private static final Logger log = LoggerFactory.getLogger(MigrationPages.class);

  private MigrationPages() {}

  /**
   * Serves the pages until the caller closes the server.
   *
   * @param port 0 for any free port
   * @param setting where the user has named the address, for the hint of a failure
   */
  public static MetricsServer serve(
      String host, int port, String setting, MigrationDirectory directory) {
    // Seconds after which the JDK's server drops a stalled client, as in Prometheus' own exporter.
    System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "60");
    System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "600");
    PrometheusRegistry registry = new PrometheusRegistry();
    registry.register(new MigrationMetrics(directory, Clock.systemUTC()));
    MetricsServer server =
        MetricsServer.open(
            new InetSocketAddress(host, port),
            setting,
            "migrate-metrics",
            registry,
            Map.of("/", new DefaultHandler("/metrics"), "/-/healthy", new HealthyHandler()));
    log.atInfo()
        .addKeyValue("host", host)
        .addKeyValue("port", server.address().getPort())
        .log("serving /metrics");
    return server;
  }
}
