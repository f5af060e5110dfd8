package io.lodestone.ports.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The event loop is busy while another thread hands lines over. */
final class HttpResponseWriterTest {
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
  private final Channel channel = new LocalChannel();
  private final HttpResponseWriter out = new HttpResponseWriter(channel, true, false, Map.of());
  private final CountDownLatch handedOver = new CountDownLatch(1);
  private final List<String> seen = new CopyOnWriteArrayList<>();

  @BeforeEach
  void connect() throws Exception {
    channel.pipeline().addLast(new Recorder());
    loop.register(channel).get();
  }

  @AfterEach
  void close() throws Exception {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
  }

  @Test
  void whatTheEventLoopSendsComesAfterTheQueuedLines() throws Exception {
    Future<?> busy =
        afterHandover(
            () -> {
              out.line("second");
              out.endLines();
            });

    out.line("first");
    finish(busy);

    assertThat(seen).containsExactly("first\n", "second\n", "end");
  }

  @Test
  void aLongLineInTheQueueStopsItsSenderUntilItIsWritten() throws Exception {
    Future<?> busy = afterHandover(() -> {});
    String line = "x".repeat(100_000);

    out.line(line);
    boolean writableMeanwhile = out.isWritable();
    finish(busy);

    assertThat(writableMeanwhile).isFalse();
    assertThat(seen).containsExactly(line + "\n", "writable: true");
  }

  private Future<?> afterHandover(Runnable task) {
    return loop.submit(
        () -> {
          Uninterruptibles.awaitUninterruptibly(handedOver);
          task.run();
        });
  }

  private void finish(Future<?> busy) throws Exception {
    handedOver.countDown();
    busy.get();
    loop.submit(() -> {}).get();
  }

  private final class Recorder extends ChannelDuplexHandler {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      if (message instanceof LastHttpContent) {
        seen.add("end");
      } else if (message instanceof HttpContent line) {
        seen.add(line.content().toString(StandardCharsets.UTF_8));
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
      seen.add("writable: " + out.isWritable());
    }
  }
}
