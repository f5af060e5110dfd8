package io.lodestone.ports.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutputBufferLimitTest {
  private static final int FRAME_BYTES = 100_000;

  private final OutputBufferLimit limit = new OutputBufferLimit(5 * FRAME_BYTES);
  private final EmbeddedChannel first = connect();
  private final EmbeddedChannel second = connect();

  @Test
  void onlyTheConnectionWithTheMostIsClosed() {
    write(first, 4);
    write(second, 1);
    assertThat(open()).containsExactly(true, true);

    write(second, 4);

    assertThat(open()).containsExactly(false, true);
  }

  @Test
  void whatWasSentCountsNoMore() {
    for (int i = 0; i < 3; i++) {
      write(first, 5);
      first.flush();
    }

    assertThat(open()).containsExactly(true, true);
  }

  @Test
  void aClosedConnectionGivesItsBytesBackOnce() {
    write(first, 7);
    assertThat(open()).containsExactly(false, true);

    write(second, 5);
    assertThat(open()).containsExactly(false, true);
    write(second, 1);
    assertThat(open()).containsExactly(false, false);
  }

  @Test
  void aHeapBufferCountsTwice() {
    write(first, Unpooled.wrappedBuffer(new byte[2 * FRAME_BYTES]));
    write(second, 1);
    assertThat(open()).containsExactly(true, true);

    write(second, 1);

    assertThat(open()).containsExactly(false, true);
  }

  private EmbeddedChannel connect() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.pipeline().addLast(limit.handler(channel, closing -> channel.finishAndReleaseAll()));
    return channel;
  }

  private static void write(EmbeddedChannel channel, int frames) {
    for (int i = 0; i < frames; i++) {
      write(channel, Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(FRAME_BYTES)));
    }
  }

  private static void write(EmbeddedChannel channel, ByteBuf content) {
    var unused = channel.write(new DefaultByteBufHolder(content));
  }

  private List<Boolean> open() {
    first.runPendingTasks();
    second.runPendingTasks();
    return List.of(first.isOpen(), second.isOpen());
  }
}
