package io.lodestone.restore.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.IntConsumer;

/** Reports the size of each read, and leaves its source open when it is closed. */
final class MeteredInput extends InputStream {
  private final InputStream in;
  private final IntConsumer meter;

  MeteredInput(InputStream in, IntConsumer meter) {
    this.in = in;
    this.meter = meter;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    meter.accept(Math.max(0, count));
    return count;
  }
}
