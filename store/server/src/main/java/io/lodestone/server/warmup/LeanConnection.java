package io.lodestone.server.warmup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Makes unary calls of one gRPC method by writing HTTP/2 frames (RFC 9113) directly. Request
 * headers are encoded once, and response headers are not decoded: a call has succeeded if its
 * response has a message. It takes little processor time, and shares almost no code with the
 * server, whose compilation it does not disturb. Requests and responses must fit into one frame.
 * Confined to one thread.
 */
public final class LeanConnection implements AutoCloseable {

  private static final int FRAME_HEADER = Http2CodecUtil.FRAME_HEADER_LENGTH;

  /** gRPC's prefix of a message: whether it is compressed, and its length. */
  private static final int MESSAGE_HEADER = 5;

  private final SocketChannel socket;
  private final SelectionKey selection;
  private final ByteBuffer in;
  private final ByteBuffer out;
  private final Queue<byte[]> unsent = new ArrayDeque<>();
  private final Map<Integer, Long> sentNanos = new HashMap<>();

  /** The first call fills the server's table of headers; later ones refer to it. */
  private final byte[] firstHeaders;

  private final byte[] laterHeaders;
  private int nextStream = 1;
  private long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
  private final Set<Integer> answered = new HashSet<>();

  /** Is told what arrives, with the numbers that {@link #call} has returned. */
  public interface Listener {
    /** The {@code response} is valid until this returns. */
    void answered(int call, ByteBuffer response) throws IOException;

    /** A call that was not answered before its end has failed. */
    void ended(int call, long latencyNanos) throws IOException;
  }

  /** Connects, and attaches this object to its key in {@code selector}. */
  public LeanConnection(SocketAddress server, String method, Selector selector, int bufferBytes)
      throws IOException {
    in = ByteBuffer.allocateDirect(bufferBytes);
    out = ByteBuffer.allocateDirect(bufferBytes);
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .path("/" + method)
            .authority("localhost")
            .add("content-type", "application/grpc")
            .add("user-agent", "lodestone")
            .add("te", "trailers");
    try (DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder()) {
      firstHeaders = encode(encoder, headers);
      laterHeaders = encode(encoder, headers);
    }
    socket = SocketChannel.open(server);
    if (server instanceof InetSocketAddress) {
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }
    socket.configureBlocking(false);
    selection = socket.register(selector, SelectionKey.OP_READ, this);
    out.put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    frame(0, Http2FrameTypes.SETTINGS, 0, 0);
    // No run receives as much, so the window is never opened again.
    frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0).putInt(1 << 30);
  }

  private static byte[] encode(DefaultHttp2HeadersEncoder encoder, Http2Headers headers)
      throws IOException {
    ByteBuf encoded = Unpooled.buffer();
    try {
      encoder.encodeHeaders(1, headers, encoded);
    } catch (Http2Exception e) {
      throw new IOException("cannot encode " + headers, e);
    }
    return ByteBufUtil.getBytes(encoded);
  }

  /** Queues a call for the next {@link #flush}, and returns its number. */
  @CanIgnoreReturnValue
  public int call(byte[] request) {
    int stream = nextStream + 2 * unsent.size();
    sentNanos.put(stream, System.nanoTime());
    unsent.add(request);
    return stream;
  }

  /** Sends as many queued calls as flow control and the socket accept. */
  public void flush() throws IOException {
    while (!unsent.isEmpty()
        && MESSAGE_HEADER + unsent.element().length <= window
        && out.position() < out.capacity() / 2) {
      append(unsent.remove());
    }
    if (out.position() > 0) {
      socket.write(out.flip());
      out.compact();
      selection.interestOps(
          SelectionKey.OP_READ | (out.position() > 0 ? SelectionKey.OP_WRITE : 0));
    }
  }

  private void append(byte[] request) {
    byte[] headers = nextStream == 1 ? firstHeaders : laterHeaders;
    int length = MESSAGE_HEADER + request.length;
    frame(headers.length, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, nextStream).put(headers);
    frame(length, Http2FrameTypes.DATA, Http2Flags.END_STREAM, nextStream)
        .put((byte) 0)
        .putInt(request.length)
        .put(request);
    window -= length;
    nextStream += 2;
  }

  private ByteBuffer frame(int length, byte type, int flags, int stream) {
    return out.putInt(length << Byte.SIZE | type).put((byte) flags).putInt(stream);
  }

  /**
   * Reads what has arrived, and passes the latency of each completed call in nanoseconds. Fails if
   * a call has.
   */
  public void read(LongConsumer completed) throws IOException {
    read(
        new Listener() {
          @Override
          public void answered(int call, ByteBuffer response) {
            answered.add(call);
          }

          @Override
          public void ended(int call, long latencyNanos) throws IOException {
            if (!answered.remove(call)) {
              throw new IOException("a call has ended without a response");
            }
            completed.accept(latencyNanos);
          }
        });
  }

  /** Reads what has arrived. */
  public void read(Listener listener) throws IOException {
    if (socket.read(in) < 0) {
      throw new EOFException("the server has closed the connection");
    }
    in.flip();
    while (in.remaining() >= FRAME_HEADER
        && in.remaining() >= FRAME_HEADER + (in.getInt(in.position()) >>> Byte.SIZE)) {
      int lengthAndType = in.getInt();
      Http2Flags flags = new Http2Flags(in.get());
      int stream = in.getInt();
      int end = in.position() + (lengthAndType >>> Byte.SIZE);
      int limit = in.limit();
      in.limit(end);
      received((byte) lengthAndType, flags, stream, listener);
      in.limit(limit).position(end);
    }
    in.compact();
  }

  private void received(byte type, Http2Flags flags, int stream, Listener listener)
      throws IOException {
    switch (type) {
      case Http2FrameTypes.DATA ->
          listener.answered(
              stream, in.position(in.position() + Math.min(MESSAGE_HEADER, in.remaining())));
      case Http2FrameTypes.HEADERS -> {
        if (flags.endOfStream()) {
          listener.ended(stream, System.nanoTime() - sentNanos.remove(stream));
        }
      }
      case Http2FrameTypes.RST_STREAM -> {
        // A server may reset a stream after its complete response (RFC 9113, 8.1).
        if (sentNanos.containsKey(stream)) {
          throw new IOException("the server has reset a call with error code " + in.getInt());
        }
      }
      case Http2FrameTypes.WINDOW_UPDATE -> window += stream == 0 ? in.getInt() : 0;
      case Http2FrameTypes.SETTINGS -> {
        if (!flags.ack()) {
          frame(0, type, Http2Flags.ACK, 0);
        }
      }
      case Http2FrameTypes.PING -> frame(Long.BYTES, type, Http2Flags.ACK, 0).putLong(in.getLong());
      default -> throw new IOException("the server has sent a frame of type " + type);
    }
  }

  /** Whether the selector has this connection among its selected keys. */
  public boolean isSelected() {
    return selection.selector().selectedKeys().contains(selection);
  }

  /** Whether every call is completed. */
  public boolean isIdle() {
    return sentNanos.isEmpty();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
