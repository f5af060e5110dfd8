package io.lodestone.bench.floor;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * The response to {@code Maintenance.Snapshot}, read from HTTP/2 frames (RFC 9113) without a gRPC
 * library. Nothing is decoded: the envelopes of the messages, a thousandth of the bytes, stay in
 * the stream. Reads up to 2 GiB, which is one window. Confined to one thread.
 */
final class RawSnapshotStream implements AutoCloseable {
  private static final int STREAM = 1;

  /** A gRPC message that is not compressed and has no bytes. */
  private static final byte[] EMPTY_MESSAGE = new byte[5];

  private final SocketChannel socket;
  private final ByteBuffer in = ByteBuffer.allocateDirect(1 << 20).flip();
  private int unreadOfFrame;
  private boolean ended;

  RawSnapshotStream(URI member) throws IOException {
    socket = SocketChannel.open(new InetSocketAddress(member.getHost(), member.getPort()));
    socket.write(request());
  }

  private static ByteBuffer request() {
    ByteBuffer out = ByteBuffer.allocate(1 << 10);
    out.put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    frame(out, Character.BYTES + Integer.BYTES, Http2FrameTypes.SETTINGS, 0, 0)
        .putChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
        .putInt(Integer.MAX_VALUE);
    frame(out, Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0)
        .putInt(Integer.MAX_VALUE - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    String headers =
        header(":method", "POST")
            + header(":scheme", "http")
            + header(":path", "/etcdserverpb.Maintenance/Snapshot")
            + header("content-type", "application/grpc");
    frame(out, headers.length(), Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, STREAM)
        .put(headers.getBytes(StandardCharsets.US_ASCII));
    frame(out, EMPTY_MESSAGE.length, Http2FrameTypes.DATA, Http2Flags.END_STREAM, STREAM)
        .put(EMPTY_MESSAGE);
    return out.flip();
  }

  /** A literal field without indexing, of fewer than 127 characters (RFC 7541, 6.2.2). */
  private static String header(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  private static ByteBuffer frame(ByteBuffer out, int length, byte type, int flags, int stream) {
    return out.putInt(length << Byte.SIZE | type).put((byte) flags).putInt(stream);
  }

  /** Fills {@code chunk}, and returns the number of bytes in it, which is less only at the end. */
  int read(byte[] chunk) throws IOException {
    int filled = 0;
    while (filled < chunk.length && !ended) {
      if (unreadOfFrame == 0) {
        nextFrame();
      } else {
        int length = Math.min(unreadOfFrame, chunk.length - filled);
        in.get(chunk, filled, length);
        filled += length;
        unreadOfFrame -= length;
      }
    }
    return filled;
  }

  private void nextFrame() throws IOException {
    receive(Http2CodecUtil.FRAME_HEADER_LENGTH);
    int lengthAndType = in.getInt();
    int flags = in.get();
    int stream = in.getInt();
    int length = lengthAndType >>> Byte.SIZE;
    receive(length);
    if ((byte) lengthAndType == Http2FrameTypes.DATA) {
      unreadOfFrame = length;
    } else {
      in.position(in.position() + length);
      ended = stream == STREAM && (flags & Http2Flags.END_STREAM) != 0;
    }
  }

  private void receive(int bytes) throws IOException {
    while (in.remaining() < bytes) {
      if (socket.read(in.compact()) < 0) {
        throw new EOFException("the member has closed the connection");
      }
      in.flip();
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
