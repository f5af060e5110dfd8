package io.lodestone.ports.transport;

import com.google.common.base.Throwables;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the TLS handshakes with clients. Logs refused handshakes with etcd's text. Stateless.
 */
final class TlsHandshakes {
  private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakes.class);

  private TlsHandshakes() {}

  /** The TLS handler for {@code connection}. */
  static SslHandler handler(SslContext context, Channel connection) {
    SslHandler handler = context.newHandler(connection.alloc());
    SocketAddress from = connection.remoteAddress(); // a closed connection has none
    var unused = handler.handshakeFuture().addListener(done -> logFailure(from, done));
    return handler;
  }

  /**
   * Logs a failed handshake, unless the client has only closed the connection. Load balancers do so
   * to see whether a server listens.
   */
  private static void logFailure(SocketAddress from, Future<?> handshake) {
    Throwable failure = handshake.cause();
    if (failure == null || failure instanceof ClosedChannelException) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("remote-addr", from)
        .addKeyValue("error", Throwables.getRootCause(failure).getMessage())
        .log("rejected connection");
  }
}
