package io.lodestone.repository.objects;

import io.lodestone.concurrent.Threads;
import io.lodestone.settings.EnvironmentProxy;
import io.lodestone.settings.HttpProxy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the environment's proxy for servers that take no direct connection. The proxy comes
 * second, since it is often set for the whole machine and cannot reach an internal server. A proxy
 * in the JVM's properties comes before both. Thread-safe.
 */
@NullMarked
public final class FallbackProxySelector extends ProxySelector {
  private static final Logger LOG = LoggerFactory.getLogger(FallbackProxySelector.class);
  private static final int CONNECT_MILLIS = 2_000;
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);
  private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);

  private final EnvironmentProxy variables;
  private final Map<URI, Route> routes = new ConcurrentHashMap<>();

  public FallbackProxySelector(Map<String, String> environment) {
    this.variables = new EnvironmentProxy(environment::get);
  }

  @Override
  public List<Proxy> select(URI uri) {
    return fallback(uri)
        .map(proxy -> List.of(new Proxy(Proxy.Type.HTTP, proxy.address())))
        .orElseGet(() -> ofJvm(uri));
  }

  public boolean usesProxy(URI uri) {
    return !select(uri).equals(DIRECT);
  }

  /** The value of {@link HttpProxy#LOGIN_HEADER} for the proxy that {@link #select} chooses. */
  public Optional<String> authorization(URI uri) {
    return fallback(uri).flatMap(HttpProxy::authorization);
  }

  @Override
  public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
    // The client reports the failure, and there is no other proxy to choose.
  }

  /** Whether the JVM's properties name a proxy for this server. */
  public static boolean jvmHasProxy(URI server) {
    return !ofJvm(server).equals(DIRECT);
  }

  private static List<Proxy> ofJvm(URI uri) {
    ProxySelector jvm = ProxySelector.getDefault();
    return jvm == null ? DIRECT : jvm.select(uri);
  }

  private Optional<HttpProxy> fallback(URI uri) {
    return routes
        .computeIfAbsent(uri.resolve("/"), server -> new Route(server, configured(server)))
        .choose();
  }

  private Optional<HttpProxy> configured(URI server) {
    try {
      return server.getHost() != null && !jvmHasProxy(server)
          ? variables.find(server)
          : Optional.empty();
    } catch (InvalidConfigException e) {
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("connecting without a proxy");
      return Optional.empty();
    }
  }

  /**
   * The way to one server. It stays direct once that has worked. Until then it is probed again in
   * the background, since the server may only have been down.
   */
  private static final class Route {
    private final URI server;
    private volatile Optional<HttpProxy> proxy;
    private long probedNanos = System.nanoTime();

    Route(URI server, Optional<HttpProxy> proxy) {
      this.server = server;
      this.proxy = proxy;
      if (proxy.isPresent()) {
        probe();
      }
    }

    synchronized Optional<HttpProxy> choose() {
      if (proxy.isPresent() && System.nanoTime() - probedNanos > PROBE_INTERVAL.toNanos()) {
        probedNanos = System.nanoTime();
        Threads.daemon("direct-route-probe", this::probe).start();
      }
      return proxy;
    }

    private void probe() {
      int usualPort = "https".equals(server.getScheme()) ? 443 : 80;
      try (Socket socket = new Socket(Proxy.NO_PROXY)) {
        socket.connect(
            new InetSocketAddress(
                server.getHost(), server.getPort() < 0 ? usualPort : server.getPort()),
            CONNECT_MILLIS);
        proxy = Optional.empty();
      } catch (IOException e) {
        LOG.atDebug().setCause(e).addKeyValue("host", server.getHost()).log("using the proxy");
      }
    }
  }
}
