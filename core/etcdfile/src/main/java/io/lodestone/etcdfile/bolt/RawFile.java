package io.lodestone.etcdfile.bolt;

import io.lodestone.api.TruncatedDataException;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads the bytes at a given position of a bbolt file. The file is never mapped into memory, since
 * a mapping would count as resident memory. Thread-safe; its string form is the file's name, for
 * messages.
 */
final class RawFile implements AutoCloseable {
  /**
   * The most bytes that are read at once, since the JVM copies them through a native buffer of the
   * same size.
   */
  private static final int MOST_AT_ONCE = 1 << 18;

  private final String name;
  private final FileChannel channel;
  private final long size;

  private RawFile(String name, FileChannel channel, long size) {
    this.name = name;
    this.channel = channel;
    this.size = size;
  }

  static RawFile open(Path path) throws IOException {
    return open(path, path.toString());
  }

  /** Opens a file that errors refer to by {@code name}. */
  static RawFile open(Path path, String name) throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    try {
      return new RawFile(name, channel, channel.size());
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** The size in bytes when the file was opened. */
  long size() {
    return size;
  }

  /**
   * Reads {@code length} bytes into a fresh array, which the caller may share in slices. The caller
   * has checked the range against {@link #size}.
   */
  byte[] read(long offset, int length) throws IOException {
    byte[] bytes = new byte[length];
    fill(ByteBuffer.wrap(bytes), offset);
    return bytes;
  }

  void fill(ByteBuffer target, long offset) throws IOException {
    long at = offset;
    while (target.hasRemaining()) {
      int most = Math.min(target.remaining(), MOST_AT_ONCE);
      int read = channel.read(target.slice(target.position(), most), at);
      if (read < 0) {
        throw new TruncatedDataException(
            this + " ends at byte " + at + "; it was longer when it was opened",
            "the file is being modified: stop etcd first, or work on a copy");
      }
      target.position(target.position() + read);
      at += read;
      BulkWork.advance(read);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
