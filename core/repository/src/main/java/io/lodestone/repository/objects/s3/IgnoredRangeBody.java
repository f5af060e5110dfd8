package io.lodestone.repository.objects.s3;

import com.google.common.io.ByteStreams;
import com.google.common.math.LongMath;
import io.lodestone.repository.objects.BoundedStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/**
 * Cuts the requested range out of a response that has the whole object. HTTP lets a server ignore a
 * range, and Alibaba OSS does so if the range ends beyond the object. Confined to one thread.
 */
@NullMarked
final class IgnoredRangeBody extends InputStream {
  /** A server sends this header with every response that has only a range. */
  static final String CONTENT_RANGE = "Content-Range";

  private final InputStream object;
  private long toSkip;

  IgnoredRangeBody(InputStream object, long offset, long length) {
    this.object = new BoundedStream(object, LongMath.saturatedAdd(offset, length));
    this.toSkip = offset;
  }

  @Override
  public int read() throws IOException {
    skipToRange();
    return object.read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    skipToRange();
    return object.read(target, offset, length);
  }

  /** Runs with the first read, where the caller expects a connection to break. */
  private void skipToRange() throws IOException {
    if (toSkip > 0) {
      long unused = ByteStreams.exhaust(ByteStreams.limit(object, toSkip));
      toSkip = 0;
    }
  }

  @Override
  public void close() throws IOException {
    object.close();
  }
}
