package io.lodestone.server.gateway;

import com.google.common.net.HostAndPort;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.ports.transport.NettyTransport;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts TCP connections and forwards each one to one of several members, in turn, without looking
 * at its bytes. A member that cannot be reached is skipped, and tried again after a while. Existing
 * connections stay with their member, and end when it ends. Thread-safe.
 */
public final class TcpGateway implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MILLIS = 3000;
  private static final int BACKLOG = 1024;

  private final InetSocketAddress listen;
  private final GatewayEndpoints remotes;
  private final Duration retryDelay;
  private final EventLoopGroup loops = NettyTransport.HERE.loops("gateway", 1);
  private Channel server;

  /**
   * Creates a gateway that does not listen yet.
   *
   * @param members at least one port or Unix socket; host names are resolved at each connection
   * @param retryDelay how long a member that cannot be reached is skipped
   */
  public TcpGateway(
      InetSocketAddress listen, List<? extends SocketAddress> members, Duration retryDelay) {
    this.listen = listen;
    this.remotes = new GatewayEndpoints(members);
    this.retryDelay = retryDelay;
  }

  /**
   * Begins to listen. When this returns, clients can connect. Fails with a hint if the port is
   * taken.
   */
  public InetSocketAddress start() {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loops)
            .channel(NettyTransport.HERE.server())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.AUTO_READ, false)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel client) {
                    client.pipeline().addLast(new Arrival());
                  }
                });
    ChannelFuture bound = bootstrap.bind(listen).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new LodestoneException(
          "cannot listen on " + listen + ": " + bound.cause().getMessage(),
          "choose another address with --listen-addr, or stop the process that uses the port",
          bound.cause());
    }
    server = bound.channel();
    PeriodicTasks.withFixedDelay(loops, retryDelay, this::tryUnreachable);
    return (InetSocketAddress) server.localAddress();
  }

  /** A client for whom no member was found yet. */
  private final class Arrival extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      ctx.pipeline().remove(this);
      connect(ctx.channel(), remotes.inTurn().iterator());
    }
  }

  /** Tries one member after the other; if none is left, closes the client's connection. */
  private void connect(Channel client, Iterator<SocketAddress> candidates) {
    if (!candidates.hasNext()) {
      var unused = client.close();
      return;
    }
    SocketAddress candidate = candidates.next();
    Bootstrap bootstrap =
        new Bootstrap()
            .group(client.eventLoop())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .option(ChannelOption.AUTO_READ, false)
            .handler(new TcpRelay(client));
    ChannelFuture connecting = NettyTransport.HERE.connect(bootstrap, candidate);
    connecting.addListener(
        done -> {
          if (done.isSuccess()) {
            remotes.reached(candidate);
            join(client, connecting.channel());
          } else {
            remotes.failed(candidate, done.cause());
            connect(client, candidates);
          }
        });
  }

  private static void join(Channel client, Channel member) {
    if (!client.isActive()) {
      var unused = member.close();
      return;
    }
    client.pipeline().addLast(new TcpRelay(member));
    client.read();
    member.read();
  }

  private void tryUnreachable() {
    for (SocketAddress remote : remotes.unreachable()) {
      Bootstrap bootstrap =
          new Bootstrap()
              .group(loops)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
              .handler(new ChannelInboundHandlerAdapter());
      NettyTransport.HERE
          .connect(bootstrap, remote)
          .addListener(
              (ChannelFuture tried) -> {
                if (tried.isSuccess()) {
                  remotes.reached(remote);
                }
                var unused = tried.channel().close();
              });
    }
  }

  /** Ends all connections. */
  @Override
  public void close() {
    if (server != null) {
      server.close().awaitUninterruptibly();
    }
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  /**
   * Copies bytes from one connection to another. Reads on only when the other side has accepted
   * them, so memory stays bounded. When one side closes, the rest is delivered and the other side
   * is closed. Confined to the connection's event loop.
   */
  private static final class TcpRelay extends ChannelInboundHandlerAdapter {
    private final Channel other;

    TcpRelay(Channel other) {
      this.other = other;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      other
          .writeAndFlush(bytes)
          .addListener(
              written -> {
                if (written.isSuccess()) {
                  ctx.channel().read();
                } else {
                  var unused = ctx.channel().close();
                }
              });
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      end(other);
    }

    /** Ends both sides after a reset, as after an ordinary end. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      end(ctx.channel());
    }

    private static void end(Channel channel) {
      if (channel.isActive()) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      }
    }
  }

  /**
   * Holds the members behind a gateway, and remembers which of them could not be reached at the
   * last attempt. Thread-safe.
   */
  private static final class GatewayEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayEndpoints.class);

    private final List<SocketAddress> all;
    private final Set<SocketAddress> down = ConcurrentHashMap.newKeySet();
    private final AtomicInteger turn = new AtomicInteger();

    GatewayEndpoints(List<? extends SocketAddress> all) {
      this.all = List.copyOf(all);
    }

    /**
     * The members to try for a new connection, one after the other. Each time, another member is
     * the first.
     */
    List<SocketAddress> inTurn() {
      int first = Math.floorMod(turn.getAndIncrement(), all.size());
      List<SocketAddress> order = new ArrayList<>(all.subList(first, all.size()));
      order.addAll(all.subList(0, first));
      order.removeIf(down::contains);
      return order;
    }

    List<SocketAddress> unreachable() {
      return List.copyOf(down);
    }

    void failed(SocketAddress remote, Throwable why) {
      if (down.add(remote)) {
        LOG.atWarn()
            .addKeyValue("member", name(remote))
            .addKeyValue("reason", why.getMessage())
            .log("a member is unreachable; its connections go to the others");
      }
    }

    void reached(SocketAddress remote) {
      if (down.remove(remote)) {
        LOG.atInfo().addKeyValue("member", name(remote)).log("a member can be reached again");
      }
    }

    private static String name(SocketAddress remote) {
      return remote instanceof InetSocketAddress port
          ? HostAndPort.fromParts(port.getHostString(), port.getPort()).toString()
          : remote.toString();
    }
  }
}
