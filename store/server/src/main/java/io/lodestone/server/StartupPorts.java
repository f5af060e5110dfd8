package io.lodestone.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.LodestoneException;
import io.lodestone.ports.CloseStack;
import io.lodestone.ports.Listeners;
import io.lodestone.ports.http.AllowedOrigins;
import io.lodestone.ports.http.HttpServerHandlers;
import io.lodestone.ports.http.StartupPages;
import io.lodestone.ports.transport.EventLoops;
import io.lodestone.ports.transport.HttpListener;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.server.config.StoreConfig;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers health checks on a server's ports while the server cannot serve clients, for example
 * while it starts, or while it takes over a snapshot of the leader's state. {@link #open} begins to
 * answer. {@link #close} is called just before {@link Listeners} opens the same ports for clients.
 * gRPC clients that connect before that find no gRPC server, and go to another member. Thread-safe.
 */
public final class StartupPorts implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StartupPorts.class);

  private final StoreConfig config;
  private final Optional<Supplier<SslContext>> tls;

  @GuardedBy("this")
  private Optional<CloseStack> listening = Optional.empty();

  /** Reads certificates; listens on nothing yet. */
  public StartupPorts(StoreConfig config) throws IOException {
    this.config = config;
    this.tls = Listeners.tls(config.listeners());
  }

  /**
   * Begins to answer health checks. An address that cannot be listened on is logged and skipped.
   */
  public synchronized void open() {
    if (listening.isPresent()) {
      return;
    }
    CloseStack opened = new CloseStack();
    listening = Optional.of(opened);
    EventLoops loops = opened.add(new EventLoops(1));
    AllowedOrigins origins =
        new AllowedOrigins(new HashSet<>(config.cors()), new HashSet<>(config.hostWhitelist()));
    HttpServerHandlers health =
        new HttpServerHandlers(StartupPages.pages(), Optional.empty(), origins);
    urls()
        .forEach(
            url -> {
              HttpListener listener =
                  opened.add(HttpListener.withoutHttp2(url, tls, loops, health));
              try {
                listener.start();
              } catch (IOException | LodestoneException e) {
                log.atWarn()
                    .addKeyValue("why", e.getMessage())
                    .log("health checks are not answered until this member is serving");
              }
            });
  }

  /** The URLs whose port is known before the server listens on it. */
  private List<ListenUrl> urls() {
    return Stream.of(config.clientUrls(), config.httpUrls(), config.metricsUrls())
        .flatMap(List::stream)
        .map(ListenUrl::of)
        .filter(url -> url.port() > 0)
        .toList();
  }

  @Override
  public synchronized void close() {
    listening.ifPresent(CloseStack::close);
    listening = Optional.empty();
  }
}
