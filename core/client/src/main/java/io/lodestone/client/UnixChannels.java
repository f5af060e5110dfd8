package io.lodestone.client;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Makes gRPC channels to Unix sockets. They share one thread, which starts with the first. */
@NullMarked
@SuppressWarnings("deprecation") // Netty 4.1, which embedding projects bring, has no other loops.
final class UnixChannels {
  private static final EventLoopGroup LOOP =
      new NioEventLoopGroup(1, new DefaultThreadFactory("unix-client", true));

  private UnixChannels() {}

  @SuppressWarnings("NullAway") // Null removes an option of gRPC's that Netty would warn about.
  static NettyChannelBuilder to(Path socket) {
    return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
        .eventLoopGroup(LOOP)
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .overrideAuthority("localhost");
  }
}
