package io.lodestone.repository.objects;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads an HTTP response body of known length, and fails if the connection ends early. Some HTTP
 * clients report that as the end of the body, so that a truncated object would look complete.
 * Confined to one thread.
 */
public final class CompleteResponseBody extends FilterInputStream {
  private long remaining;

  public CompleteResponseBody(InputStream in, long length) {
    super(in);
    this.remaining = length;
  }

  /** A body that fails when it is read, for a response that ended before its length was known. */
  public static InputStream withoutLength() {
    return new CompleteResponseBody(InputStream.nullInputStream(), 1);
  }

  @Override
  public int read() throws IOException {
    int value = in.read();
    count(value < 0 ? -1 : 1);
    return value;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = in.read(target, offset, length);
    count(count);
    return count;
  }

  private void count(int arrived) throws IOException {
    if (arrived < 0 && remaining > 0) {
      throw new EOFException("the connection closed before the response was complete");
    }
    remaining -= Math.max(arrived, 0);
  }

  @Override
  public long skip(long count) throws IOException {
    long skipped = in.skip(count);
    remaining -= skipped;
    return skipped;
  }

  @Override
  public boolean markSupported() {
    return false;
  }
}
