package io.lodestone.ports.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.config.RequestLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClientListenerTest {
  private static final RequestLimits LIMITS =
      new RequestLimits(0, 128, 1 << 20, 100, Duration.ZERO, Duration.ZERO, Duration.ZERO);

  /** Answers each piece of a request with one byte. */
  private static final class Echo extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf request) {
      var unused = ctx.writeAndFlush(Unpooled.copiedBuffer("!", StandardCharsets.US_ASCII));
    }
  }

  private static Socket connect(ClientListener listener) throws IOException {
    URI url = URI.create(listener.url().toString());
    Socket socket = new Socket(url.getHost(), url.getPort());
    socket.setSoTimeout(10_000);
    return socket;
  }

  /** Their threads go on, and so would they: a store ended 5 s later while a scraper was there. */
  @Test
  void idleConnectionsEndWithTheListener() throws Exception {
    try (EventLoops loops = new EventLoops(1)) {
      ClientListener listener =
          new ClientListener(
              ListenUrl.of(URI.create("http://127.0.0.1:0")),
              Optional.empty(),
              LIMITS,
              loops,
              List.of(),
              new ServerStreamTracer.Factory() {
                @Override
                public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                  return new ServerStreamTracer() {};
                }
              },
              new RequestMemory(new MemoryLimiter(Long.MAX_VALUE)),
              pipeline -> pipeline.addLast(new Echo()));
      listener.start();
      // Once the second one is answered, the first has been taken too.
      try (Socket silent = connect(listener);
          Socket http = connect(listener)) {
        http.getOutputStream().write("GET".getBytes(StandardCharsets.US_ASCII));
        assertThat(http.getInputStream().read()).isEqualTo('!');

        listener.close();

        assertThat(http.getInputStream().read()).isEqualTo(-1);
        assertThat(silent.getInputStream().read()).isEqualTo(-1);
      }
    }
  }
}
