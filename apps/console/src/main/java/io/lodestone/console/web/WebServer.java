package io.lodestone.console.web;

import com.google.common.base.Throwables;
import io.javalin.Javalin;
import io.javalin.util.JavalinException;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.lodestone.tls.TlsContexts;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Listens on the console's port, with TLS if the settings have a certificate. */
public final class WebServer implements AutoCloseable {
  /** A URL has a key, of which each byte may take six characters. */
  private static final int HEADER_BYTES = 64 << 10;

  /** A form has a value of up to 1.5 MiB, of which each byte may take six characters. */
  private static final int BODY_BYTES = 10 << 20;

  private static final int MOST_THREADS = 400;

  private final ConsoleConfig config;
  private final Javalin javalin;

  /** Reads the certificate, and fails if it is unusable. */
  public WebServer(ConsoleConfig config, Routes routes) {
    this.config = config;
    Optional<SSLContext> tls =
        config
            .tls()
            .map(
                files ->
                    TlsContexts.of(
                        Optional.of(new ReloadingKeyManager(files.certificate(), files.key())),
                        ReloadingTrustManager.ofPlatform()));
    this.javalin =
        Javalin.create(
            javalinConfig -> {
              javalinConfig.startup.showJavalinBanner = false;
              javalinConfig.startup.showOldJavalinVersionWarning = false;
              javalinConfig.startup.startupWatcherEnabled = false;
              javalinConfig.http.maxRequestSize = BODY_BYTES;
              javalinConfig.jetty.threadPool = threads();
              javalinConfig.jetty.addConnector((server, http) -> connector(server, http, tls));
              routes.addTo(javalinConfig.routes);
            });
  }

  private static QueuedThreadPool threads() {
    QueuedThreadPool threads = new QueuedThreadPool(MOST_THREADS, 4);
    threads.setName("console-http");
    threads.setStopTimeout(1000);
    return threads;
  }

  private Connector connector(Server server, HttpConfiguration http, Optional<SSLContext> tls) {
    http.setRequestHeaderSize(HEADER_BYTES);
    http.setMaxResponseHeaderSize(HEADER_BYTES);
    http.setSendServerVersion(false);
    ServerConnector connector =
        tls.map(context -> secured(server, http, context))
            .orElseGet(() -> new ServerConnector(server, new HttpConnectionFactory(http)));
    connector.setHost(config.listen().getHostString());
    connector.setPort(config.listen().getPort());
    return connector;
  }

  private static ServerConnector secured(
      Server server, HttpConfiguration http, SSLContext context) {
    SslContextFactory.Server factory = new SslContextFactory.Server();
    factory.setSslContext(context);
    http.addCustomizer(new SecureRequestCustomizer(false)); // browsers check the name
    return new ServerConnector(server, factory, new HttpConnectionFactory(http));
  }

  /** Opens the port, and returns its number. */
  public int start() {
    try {
      return javalin.start().port();
    } catch (JavalinException e) {
      throw new LodestoneException(
          "cannot listen on " + config.listen().getHostString() + ":" + config.listen().getPort(),
          "the port may be in use, or the address may not belong to this host; choose another with --listen",
          Throwables.getRootCause(e));
    }
  }

  @Override
  public void close() {
    javalin.stop();
  }
}
