package io.lodestone.client;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Makes gRPC channels to Unix sockets. */
@NullMarked
final class UnixChannels {

  private UnixChannels() {}

  @SuppressWarnings("NullAway") // Null removes an option of gRPC's that Netty would warn about.
  static NettyChannelBuilder to(Path socket) {
    return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
        .eventLoopGroup(ProcessEventLoop.get())
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .overrideAuthority("localhost");
  }
}
