package io.lodestone.peer;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLParameters;

/**
 * Listens at the learner's peer address, even before the learner joins the cluster and gets its
 * member id. Members may connect as soon as it has joined. They then wait until the {@link
 * PeerServer} can answer. Thread-safe.
 */
public final class PeerSocket implements AutoCloseable {
  private final HttpServer server;
  private boolean started;

  private PeerSocket(HttpServer server) {
    this.server = server;
  }

  /**
   * Opens the port; members that connect wait until {@link #start}. Fails with a hint if the
   * address cannot be used.
   *
   * @param tls empty for plain HTTP
   */
  public static PeerSocket bind(InetSocketAddress address, Optional<PeerTlsSettings> tls) {
    try {
      return new PeerSocket(
          tls.isPresent() ? secured(address, tls.get()) : HttpServer.create(address, 0));
    } catch (IOException e) {
      throw new LodestoneException(
          "cannot listen on " + address.getHostString() + ":" + address.getPort(),
          "the port may be in use, or the address may not belong to this host; change"
              + " --listen-peer-urls",
          e);
    }
  }

  private static HttpServer secured(InetSocketAddress address, PeerTlsSettings tls)
      throws IOException {
    HttpsServer server = HttpsServer.create(address, 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.context()) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = tls.context().getDefaultSSLParameters();
            parameters.setNeedClientAuth(tls.clientCertificates());
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  HttpServer server() {
    return server;
  }

  /** Lets the server answer, once it can. */
  synchronized void start() {
    started = true;
    server.start();
  }

  /** Breaks all connections; the address is free again. */
  @Override
  public synchronized void close() {
    if (!started) {
      start(); // a server that has never run ignores later addresses
    }
    server.stop(0);
  }
}
