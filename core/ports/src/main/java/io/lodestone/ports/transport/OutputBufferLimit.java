package io.lodestone.ports.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.ports.call.MemoryLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.internal.PlatformDependent;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps unsent responses from exhausting the direct memory, which would fail the calls of all
 * clients. When those of all connections exceed the limit, the connection with the most is closed.
 * A single call cannot be ended instead: gRPC keeps its last response until the client reads it.
 * Thread-safe.
 */
final class OutputBufferLimit {
  private static final Logger LOG = LoggerFactory.getLogger(OutputBufferLimit.class);

  /** All listeners share the process's direct memory. The rest is for requests and peers. */
  static final OutputBufferLimit OF_PROCESS =
      new OutputBufferLimit(PlatformDependent.estimateMaxDirectMemory() / 3 * 2);

  private final long mostBytes;

  /** The connections that have unsent bytes, and were not closed for that. */
  @GuardedBy("this")
  private final Map<Connection, Long> unsent = new HashMap<>();

  @GuardedBy("this")
  private long totalBytes;

  OutputBufferLimit(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  /**
   * A handler for the end of the pipeline of {@code channel}, where it sees what is written before
   * HTTP/2's flow control or the socket's buffer queues it.
   *
   * @param close must close the channel without waiting for its calls; runs on its event loop
   */
  ChannelHandler handler(Channel channel, Consumer<Channel> close) {
    return new Connection(channel, close);
  }

  /** Netty copies a heap buffer into a direct one, which may take twice its size. */
  private static long directBytes(ByteBuf content) {
    return content.readableBytes() * (content.isDirect() ? 1L : 2L);
  }

  /** Returns the connection that has to be closed, if any. */
  private synchronized Optional<Connection> add(Connection connection, long bytes) {
    if (connection.evicted) {
      return Optional.empty();
    }
    totalBytes += bytes;
    if (unsent.merge(connection, bytes, Long::sum) == 0) {
      unsent.remove(connection);
    }
    if (totalBytes <= mostBytes) {
      return Optional.empty();
    }
    Map.Entry<Connection, Long> largest =
        Collections.max(unsent.entrySet(), Map.Entry.comparingByValue());
    totalBytes -= largest.getValue();
    Connection evicted = largest.getKey();
    evicted.evicted = true;
    unsent.remove(evicted);
    return Optional.of(evicted);
  }

  private final class Connection extends ChannelOutboundHandlerAdapter {
    private final Channel channel;
    private final Consumer<Channel> close;

    /** Guarded by the enclosing limit. */
    private boolean evicted;

    private Connection(Channel channel, Consumer<Channel> close) {
      this.channel = channel;
      this.close = close;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      long bytes = message instanceof ByteBufHolder frame ? directBytes(frame.content()) : 0;
      if (bytes <= MemoryLimiter.SMALL_BYTES) {
        var unused = ctx.write(message, promise);
        return;
      }
      count(bytes);
      var unused = ctx.write(message, promise.unvoid()).addListener(sentOrFailed -> count(-bytes));
    }

    private void count(long bytes) {
      add(this, bytes).ifPresent(Connection::evict);
    }

    private void evict() {
      LOG.atWarn()
          .addKeyValue("client", channel.remoteAddress())
          .log("unread responses fill the memory; disconnecting the client that has the most");
      channel.eventLoop().execute(() -> close.accept(channel));
    }
  }
}
