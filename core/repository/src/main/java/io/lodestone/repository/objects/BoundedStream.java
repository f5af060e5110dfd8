package io.lodestone.repository.objects;

import com.google.common.io.ByteStreams;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads at most the first {@code remaining} bytes of a stream, in small pieces. For a large piece,
 * the JDK would allocate as much memory outside the heap, for each thread, and keep it. Confined to
 * one thread.
 */
public final class BoundedStream extends FilterInputStream {
  public static final int PIECE_BYTES = 64 << 10;

  public BoundedStream(InputStream in, long length) {
    super(ByteStreams.limit(in, length));
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    return length == 0 ? 0 : in.read(target, offset, Math.min(length, PIECE_BYTES));
  }
}
