package io.lodestone.ports.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteCoalescerTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

  private ByteBuf buffer(byte[] bytes) {
    return channel.alloc().buffer(bytes.length).writeBytes(bytes);
  }

  private List<byte[]> sent() {
    List<byte[]> sent = new ArrayList<>();
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      sent.add(ByteBufUtil.getBytes(next));
      next.release();
    }
    return sent;
  }

  @Test
  void smallBuffersLeaveAsOneAtTheFlush() {
    ChannelFuture first = channel.write(buffer(new byte[] {1, 2}));
    ChannelFuture second = channel.write(buffer(new byte[] {3}));
    assertThat(first.isDone()).isFalse();

    channel.flush();

    assertThat(sent()).containsExactly(new byte[] {1, 2, 3});
    assertThat(List.of(first, second)).allMatch(ChannelFuture::isSuccess);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void bytesOfAnySizeKeepTheirOrderAndEveryBufferIsReleased(long seed) {
    Random random = new Random(seed);
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    List<ByteBuf> buffers = new ArrayList<>();
    List<ChannelFuture> writes = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[random.nextInt(random.nextInt(40) == 0 ? 20_000 : 530)];
      random.nextBytes(bytes);
      expected.writeBytes(bytes);
      buffers.add(buffer(bytes).retain());
      writes.add(channel.write(buffers.get(i)));
      if (random.nextInt(50) == 0) {
        channel.flush();
      }
    }

    channel.flush();

    ByteArrayOutputStream actual = new ByteArrayOutputStream();
    sent().forEach(actual::writeBytes);
    assertThat(actual.toByteArray()).isEqualTo(expected.toByteArray());
    assertThat(writes).allMatch(ChannelFuture::isSuccess);
    assertThat(buffers).allMatch(ByteBuf::release);
  }

  @Test
  void aWriteFailsIfTheConnectionBreaksBeforeItsFlush() {
    ChannelFuture write = channel.write(buffer(new byte[] {1}));

    var unused = channel.pipeline().firstContext().close();
    channel.runPendingTasks();

    assertThat(write.cause()).isInstanceOf(IOException.class);
  }

  @Test
  void smallWritesWithoutAFlushStillMeetBackPressure() {
    for (int i = 0; i < 1000; i++) {
      var unused = channel.write(buffer(new byte[100]));
    }

    assertThat(channel.isWritable()).isFalse();
    channel.flush();
    assertThat(sent().stream().mapToInt(bytes -> bytes.length).sum()).isEqualTo(100_000);
  }
}
