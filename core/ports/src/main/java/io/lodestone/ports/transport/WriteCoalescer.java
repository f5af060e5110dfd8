package io.lodestone.ports.transport;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins the small buffers that HTTP/2 writes between two flushes. A unary response consists of six
 * of them. Taking each from Netty's pool, queueing it for the socket and returning it costs more
 * than copying it. So small buffers are plain arrays here, and only the joined one is pooled.
 * Confined to its connection's event loop.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  private static final int SMALL_BYTES = 512;

  /** The channel does not count waiting bytes for its back pressure, so they must be few. */
  private static final int JOINED_BYTES = 4 << 10;

  /** Null while nothing waits. */
  private @Nullable ByteBuf joined;

  private List<ChannelPromise> promises = new ArrayList<>();

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.channel().config().setAllocator(new SmallArrays(ctx.alloc()));
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (!(message instanceof ByteBuf part) || part.readableBytes() > SMALL_BYTES) {
      writeJoined(ctx);
      var unused = ctx.write(message, promise);
      return;
    }
    try {
      append(ctx, part);
      promises.add(promise);
    } finally {
      part.release();
    }
  }

  private void append(ChannelHandlerContext ctx, ByteBuf part) {
    if (joined != null && joined.maxWritableBytes() < part.readableBytes()) {
      writeJoined(ctx);
    }
    if (joined == null) {
      joined = ctx.alloc().ioBuffer(SMALL_BYTES, JOINED_BYTES);
    }
    joined.writeBytes(part);
  }

  private void writeJoined(ChannelHandlerContext ctx) {
    if (joined == null) {
      return;
    }
    ByteBuf full = joined;
    List<ChannelPromise> waiting = promises;
    joined = null;
    promises = new ArrayList<>();
    var unused = ctx.write(full).addListener(written -> complete(waiting, written.cause()));
  }

  /** {@code failure} is null after a success. */
  private static void complete(List<ChannelPromise> waiting, @Nullable Throwable failure) {
    for (ChannelPromise promise : waiting) {
      if (failure == null) {
        promise.trySuccess();
      } else {
        promise.tryFailure(failure);
      }
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    writeJoined(ctx);
    ctx.flush();
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    writeJoined(ctx);
    var unused = ctx.close(promise);
  }

  /** The closed channel fails what still waits, and releases it. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    writeJoined(ctx);
  }

  /** Allocates small buffers as arrays, unless they are for a socket. Thread-safe. */
  private static final class SmallArrays extends AbstractByteBufAllocator {
    private final ByteBufAllocator pool;

    private SmallArrays(ByteBufAllocator pool) {
      super(true);
      this.pool = pool;
    }

    @Override
    public ByteBuf buffer() {
      return buffer(0);
    }

    @Override
    public ByteBuf buffer(int initialCapacity) {
      return buffer(initialCapacity, Integer.MAX_VALUE);
    }

    @Override
    public ByteBuf buffer(int initialCapacity, int maxCapacity) {
      return initialCapacity <= SMALL_BYTES
          ? new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity)
          : pool.buffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return pool.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return pool.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return pool.isDirectBufferPooled();
    }
  }
}
