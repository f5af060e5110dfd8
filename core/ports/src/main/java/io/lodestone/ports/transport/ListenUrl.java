package io.lodestone.ports.transport;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * An address on which a server listens: {@code http://127.0.0.1:2379}, {@code https://[::]:2379},
 * {@code unix:///run/store.sock}. Immutable.
 *
 * @param host empty for a Unix socket
 * @param port 0 for any free port
 * @param socket the file of a Unix socket
 */
public record ListenUrl(boolean tls, String host, int port, Optional<Path> socket) {

  /**
   * Reads a URL. Fails with a hint for a Unix socket without a name. Its name is all that follows
   * {@code unix://} or {@code unixs://}, as in etcd: {@code unix://localhost:1} is a file {@code
   * localhost:1} in the working directory.
   */
  public static ListenUrl of(URI url) {
    boolean tls = "https".equals(url.getScheme()) || "unixs".equals(url.getScheme());
    if (!url.getScheme().startsWith("unix")) {
      return new ListenUrl(tls, url.getHost(), url.getPort(), Optional.empty());
    }
    String file = Objects.requireNonNullElse(url.getAuthority(), "") + url.getPath();
    if (file.isEmpty()) {
      throw new InvalidConfigException(
          "cannot listen on " + url + ": it has no file name",
          "write it as unix:///run/lodestone.sock");
    }
    return new ListenUrl(tls, "", 0, Optional.of(Path.of(file)));
  }

  /**
   * Fails with a hint if the server cannot listen on this URL. This shows the problem before a
   * database is copied.
   */
  public void requireFree() {
    if (socket.isPresent()) {
      return; // a file that is there is replaced
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(address());
    } catch (IOException e) {
      throw refused(e);
    }
  }

  LodestoneException refused(Throwable cause) {
    return new LodestoneException(
        "cannot listen on " + this + ": " + cause.getMessage(),
        "the port may be in use, or the address may not belong to this host; stop the"
            + " process that uses it, or choose another URL",
        cause);
  }

  SocketAddress address() {
    if (socket.isPresent()) {
      return NettyTransport.HERE.address(socket.get());
    }
    String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    return new InetSocketAddress(bare, port);
  }

  Class<? extends ServerChannel> channelType() {
    return socket.isPresent() ? NettyTransport.HERE.unixServer() : NettyTransport.HERE.server();
  }

  /** Removes the file of a Unix socket: an existing one cannot be listened on again. */
  void clear() throws IOException {
    if (socket.isPresent()) {
      Files.deleteIfExists(socket.get());
    }
  }

  /** Deletes the file of a Unix socket, if possible. */
  void leave() {
    try {
      clear();
    } catch (IOException e) {
      // The socket is closed. The next server that listens here deletes the file, or reports why it
      // cannot.
    }
  }

  /** The same URL with the actual port. */
  ListenUrl on(SocketAddress bound) {
    return bound instanceof InetSocketAddress taken
        ? new ListenUrl(tls, host, taken.getPort(), socket)
        : this;
  }

  @Override
  public String toString() {
    return socket
        .map(file -> (tls ? "unixs://" : "unix://") + file)
        .orElseGet(() -> (tls ? "https://" : "http://") + host + ":" + port);
  }
}
