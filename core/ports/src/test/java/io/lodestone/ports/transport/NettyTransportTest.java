package io.lodestone.ports.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Systems without Netty's own library have the other one. */
final class NettyTransportTest {
  @TempDir Path folder;

  @Sharable
  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      var unused = ctx.writeAndFlush(message);
    }
  }

  @ParameterizedTest
  @EnumSource
  void clientsOfPortsAndOfUnixSocketsAreServed(NettyTransport transport) throws Exception {
    EventLoopGroup loops = transport.loops("echo", 1);
    try {
      Path socket = folder.resolve("s");
      Channel port =
          listen(
              loops,
              transport.server(),
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Channel unix = listen(loops, transport.unixServer(), transport.address(socket));
      assertThat(answer(port.localAddress())).isEqualTo(7);
      assertThat(answer(UnixDomainSocketAddress.of(socket))).isEqualTo(7);
      port.close().sync();
      unix.close().sync();
    } finally {
      loops.shutdownGracefully().sync();
    }
  }

  private static Channel listen(
      EventLoopGroup loops, Class<? extends ServerChannel> type, SocketAddress address)
      throws InterruptedException {
    return new ServerBootstrap()
        .group(loops)
        .channel(type)
        .childHandler(new Echo())
        .bind(address)
        .sync()
        .channel();
  }

  /** What comes back for a 7. */
  private static int answer(SocketAddress address) throws Exception {
    try (SocketChannel client = SocketChannel.open(address)) {
      client.write(ByteBuffer.wrap(new byte[] {7}));
      ByteBuffer answer = ByteBuffer.allocate(1);
      client.read(answer);
      return answer.get(0);
    }
  }
}
