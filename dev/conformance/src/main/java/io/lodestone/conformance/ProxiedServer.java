package io.lodestone.conformance;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import io.lodestone.proxy.ProxyConfig;
import io.lodestone.proxy.ProxyServer;
import io.lodestone.proxy.kv.CacheSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A server behind {@code lodestone proxy}, which runs in this process and stays up when the server
 * is killed. The proxy lists the server's members, and has no cache, whose headers may be older.
 */
final class ProxiedServer implements Contestant {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String TOKEN = "conformance";

  private final Contestant server;
  private final ProxyServer proxy;

  private ProxiedServer(Contestant server, ProxyServer proxy) {
    this.server = server;
    this.proxy = proxy;
  }

  static ProxiedServer start(Contestant server, Path folder) throws IOException {
    ProxyConfig config =
        ProxyConfig.builder(ClientOptions.of(server.endpoint()), folder.resolve("proxy"))
            .advertise("")
            .cache(CacheSettings.OFF)
            .adminToken(TOKEN)
            .build();
    try {
      return new ProxiedServer(server, ProxyServer.start(config));
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  @Override
  public String name() {
    return server.name() + " behind a proxy";
  }

  @Override
  public String endpoint() {
    return "127.0.0.1:" + proxy.url().port();
  }

  @Override
  public void kill() {
    server.kill();
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    server.restart();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try (ProxyAdminClient admin =
        new ProxyAdminClient(
            Endpoint.parse(endpoint()), ClientOptions.of(endpoint()), Optional.of(TOKEN))) {
      while (!admin.status().getHealthy()) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException("the proxy does not reach " + server.name() + " again");
        }
        TimeUnit.MILLISECONDS.sleep(20);
      }
    }
  }

  @Override
  public void close() {
    proxy.close();
    server.close();
  }
}
