package io.lodestone.restore.archive;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads armored text as it was written, whatever an editor or a shell has made of it: drops
 * indents, empty lines, byte order marks and the zeros of UTF-16, and ends each line with a line
 * feed.
 */
final class ArmorInput extends InputStream {
  private final InputStream in;
  private boolean inLine;

  /** Reads {@code in} byte by byte, so it should be buffered. */
  ArmorInput(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    for (int next = in.read(); next >= 0; next = in.read()) {
      if (inLine && (next == '\r' || next == '\n')) {
        inLine = false;
        return '\n';
      }
      if ((next > ' ' && next <= '~') || (inLine && next == ' ')) {
        inLine = true;
        return next;
      }
    }
    return -1;
  }

  /** Unlike the inherited method, this never takes a failure for the end. */
  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    for (int count = 0; count < length; count++) {
      int next = read();
      if (next < 0) {
        return count == 0 ? -1 : count;
      }
      buffer[offset + count] = (byte) next;
    }
    return length;
  }
}
