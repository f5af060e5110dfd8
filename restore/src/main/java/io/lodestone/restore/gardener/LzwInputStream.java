package io.lodestone.restore.gardener;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.ZipException;

/**
 * Decompresses the LZW objects of etcd-backup-restore. Their format is that of GIF and of Go's
 * {@code compress/lzw}. Codes have 9 to 12 bits, lowest bit first. Code 256 resets the table, and
 * code 257 ends the data. The names of the objects end like files of the Unix program {@code
 * compress}, but that program writes another format. Confined to one thread.
 */
final class LzwInputStream extends InputStream {
  private static final int CLEAR = 256;
  private static final int END = 257;
  private static final int FIRST_WIDTH = 9;
  private static final int LAST_WIDTH = 12;
  private static final int NONE = -1;

  private final InputStream in;
  private final int[] prefix = new int[1 << LAST_WIDTH];
  private final byte[] suffix = new byte[1 << LAST_WIDTH];

  /** The bytes that one code stands for, at the end of this buffer. */
  private final byte[] expanded = new byte[1 << LAST_WIDTH];

  private int next = expanded.length;

  /** The newest code that has a meaning, or gets one from the next code. */
  private int newest = END;

  private int width = FIRST_WIDTH;
  private int last = NONE;
  private int bits;
  private int bitCount;
  private boolean over;

  /**
   * @param in closed with this one
   */
  LzwInputStream(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    while (next == expanded.length && !over && length > 0) {
      take(nextCode());
    }
    int count = Math.min(length, expanded.length - next);
    if (count == 0 && length > 0) {
      return -1;
    }
    System.arraycopy(expanded, next, target, from, count);
    next += count;
    return count;
  }

  private int nextCode() throws IOException {
    while (bitCount < width) {
      int read = in.read();
      if (read < 0) {
        throw new EOFException("its end marker is missing");
      }
      bits |= read << bitCount;
      bitCount += 8;
    }
    int code = bits & ((1 << width) - 1);
    bits >>>= width;
    bitCount -= width;
    return code;
  }

  private void take(int code) throws ZipException {
    if (code == END) {
      over = true;
    } else if (code == CLEAR) {
      newest = END;
      width = FIRST_WIDTH;
      last = NONE;
    } else {
      expand(code);
      last = code;
      grow();
    }
  }

  /**
   * Expands a code. Also gives {@link #newest} its meaning: the bytes of the last code and one
   * more.
   */
  private void expand(int code) throws ZipException {
    boolean repeats = code == newest && last != NONE && code > END;
    if (code > newest || (code > END && code == newest && !repeats)) {
      throw new ZipException("code " + code + " is used before it is defined");
    }
    next = expanded.length;
    int rest = repeats ? last : code;
    next -= repeats ? 1 : 0;
    while (rest > END) {
      expanded[--next] = suffix[rest];
      rest = prefix[rest];
    }
    expanded[--next] = (byte) rest;
    if (repeats) {
      expanded[expanded.length - 1] = (byte) rest;
    }
    if (last != NONE) {
      prefix[newest] = last;
      suffix[newest] = (byte) rest;
    }
  }

  /** Makes the table longer by one code; a full table stays unchanged until the next reset. */
  private void grow() {
    newest++;
    if (newest < 1 << width) {
      return;
    }
    if (width < LAST_WIDTH) {
      width++;
    } else {
      last = NONE;
      newest--;
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
