package io.lodestone.restore.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;

/**
 * Decompresses all members of a gzip file. Like gzip itself it ignores zeros at the end, with which
 * the tar of BSD and macOS fills the last block when it writes into a pipe.
 */
final class GzipMembers extends InputStream {
  private final InputStream in;
  private GzipCompressorInputStream member;

  GzipMembers(InputStream compressed) throws IOException {
    this.in =
        new BufferedInputStream(compressed) {
          @Override
          public void close() {} // Each member's decoder would close it.
        };
    this.member = nextMember();
  }

  /** The time in the header of the current member. */
  Instant modified() {
    return member.getMetaData().getModificationInstant();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = member.read(buffer, offset, length);
    while (count < 0 && hasNextMember()) {
      member.close();
      member = nextMember();
      count = member.read(buffer, offset, length);
    }
    return count;
  }

  /** The decoder leaves {@code in} just behind the member. */
  private GzipCompressorInputStream nextMember() throws IOException {
    return new GzipCompressorInputStream(in);
  }

  /** Zeros that something follows are a hole in the file, not padding. */
  private boolean hasNextMember() throws IOException {
    in.mark(1);
    int next = in.read();
    if (next > 0) {
      in.reset();
      return true;
    }
    while (next == 0) {
      next = in.read();
    }
    if (next > 0) {
      throw new IOException("a part of it is zeros");
    }
    return false;
  }

  @Override
  public void close() throws IOException {
    member.close();
  }
}
