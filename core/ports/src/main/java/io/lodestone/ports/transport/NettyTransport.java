package io.lodestone.ports.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;

/**
 * Determines how Netty uses the system's sockets. Uses only what Netty 4.1 has as well, because
 * many projects that embed a store bring that version along.
 */
@SuppressWarnings("deprecation") // Netty 4.2 has other event loops, and keeps these
public enum NettyTransport {
  /** Uses Netty's own library, which takes less processor time. */
  EPOLL(
      EpollServerSocketChannel.class,
      EpollServerDomainSocketChannel.class,
      EpollSocketChannel.class,
      EpollDomainSocketChannel.class) {
    @Override
    EventLoopGroup loops(int threads, ThreadFactory factory) {
      return new EpollEventLoopGroup(threads, factory);
    }

    @Override
    SocketAddress address(Path socket) {
      return new DomainSocketAddress(socket.toFile());
    }
  },

  /** Uses Java's own sockets, which are available everywhere. */
  NIO(
      NioServerSocketChannel.class,
      NioServerDomainSocketChannel.class,
      NioSocketChannel.class,
      NioDomainSocketChannel.class) {
    @Override
    EventLoopGroup loops(int threads, ThreadFactory factory) {
      return new NioEventLoopGroup(threads, factory);
    }

    @Override
    SocketAddress address(Path socket) {
      return UnixDomainSocketAddress.of(socket);
    }
  };

  /** The best one that this system has. */
  public static final NettyTransport HERE = Epoll.isAvailable() ? EPOLL : NIO;

  private final Class<? extends ServerChannel> server;
  private final Class<? extends ServerChannel> unixServer;
  private final Class<? extends SocketChannel> client;
  private final Class<? extends Channel> unixClient;

  NettyTransport(
      Class<? extends ServerChannel> server,
      Class<? extends ServerChannel> unixServer,
      Class<? extends SocketChannel> client,
      Class<? extends Channel> unixClient) {
    this.server = server;
    this.unixServer = unixServer;
    this.client = client;
    this.unixClient = unixClient;
  }

  abstract EventLoopGroup loops(int threads, ThreadFactory factory);

  /** The address of a Unix socket. */
  abstract SocketAddress address(Path socket);

  /** Threads that do not keep the process alive, for channels of this transport alone. */
  public EventLoopGroup loops(String name, int threads) {
    return loops(threads, new DefaultThreadFactory(name, true));
  }

  /** The type of channel that accepts connections on a port. */
  public Class<? extends ServerChannel> server() {
    return server;
  }

  /** The type of channel that accepts connections on a Unix socket. */
  Class<? extends ServerChannel> unixServer() {
    return unixServer;
  }

  /** The type of channel that connects to a port. */
  public Class<? extends SocketChannel> client() {
    return client;
  }

  /**
   * Connects to a port or a {@link UnixDomainSocketAddress}.
   *
   * @param bootstrap has no type of channel yet
   */
  public ChannelFuture connect(Bootstrap bootstrap, SocketAddress remote) {
    return remote instanceof UnixDomainSocketAddress socket
        ? bootstrap.channel(unixClient).connect(address(socket.getPath()))
        : bootstrap.channel(client).option(ChannelOption.TCP_NODELAY, true).connect(remote);
  }
}
