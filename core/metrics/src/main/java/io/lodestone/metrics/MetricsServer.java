package io.lodestone.metrics;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import io.prometheus.metrics.exporter.httpserver.MetricsHandler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves {@code /metrics} and its owner's other pages, one request at a time. Thread-safe. */
public final class MetricsServer implements AutoCloseable {
  private final HttpServer server;
  private final ExecutorService thread;

  private MetricsServer(HttpServer server, ExecutorService thread) {
    this.server = server;
    this.thread = thread;
  }

  /**
   * Starts a server, and adds the {@link BuildMetric} to its registry.
   *
   * @param address port 0 stands for any free port
   * @param setting where the user has named the address; the hint of a failure advises to change it
   * @param pages the other pages, each by the prefix of its paths
   * @throws LodestoneException if the address is in use, or is not one of this host
   */
  public static MetricsServer open(
      InetSocketAddress address,
      String setting,
      String threadName,
      PrometheusRegistry registry,
      Map<String, HttpHandler> pages) {
    HttpServer server = bind(address, setting);
    BuildMetric.register(registry);
    ExecutorService thread = Executors.newSingleThreadExecutor(Threads.daemons(threadName));
    server.createContext("/metrics", new MetricsHandler(registry));
    pages.forEach(server::createContext);
    server.setExecutor(thread);
    server.start();
    return new MetricsServer(server, thread);
  }

  private static HttpServer bind(InetSocketAddress address, String setting) {
    try {
      return HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new LodestoneException(
          "cannot listen on " + address.getHostString() + ":" + address.getPort(),
          "the port may be in use, or the address may not belong to this host; change " + setting,
          e);
    }
  }

  /** The address that the server listens on, with the actual port. */
  public InetSocketAddress address() {
    return server.getAddress();
  }

  @Override
  public void close() {
    server.stop(0);
    thread.shutdownNow();
  }
}
