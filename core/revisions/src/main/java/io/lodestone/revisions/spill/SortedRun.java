package io.lodestone.revisions.spill;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A temporary file with entries in ascending order of their keys. It is written once, and then only
 * read. No other process can open it, and the system deletes it when it is closed. For each entry,
 * it has the length of the key, the length of the value, the key, and the value. Memory has only
 * the keys of some entries and their positions, where a search can begin. Confined to one thread.
 */
final class SortedRun implements AutoCloseable {
  private static final int MOST_MARKS = 8192;
  private static final int BUFFER_BYTES = 4096;

  private final FileChannel file;
  private final int level;
  private final List<ByteString> markedKeys = new ArrayList<>();
  private final List<Long> markedPositions = new ArrayList<>();
  private long markEvery = BUFFER_BYTES;
  private long size;
  private ByteString lastKey = ByteString.EMPTY;

  private SortedRun(FileChannel file, int level) {
    this.file = file;
    this.level = level;
  }

  /**
   * Writes all entries to a new file in {@code directory}, which is created if it does not exist.
   *
   * @param level how often its entries were merged already
   */
  static SortedRun write(Path directory, int level, EntryCursor entries) throws IOException {
    PrivateFiles.createDirectories(directory);
    FileChannel file =
        BulkFiles.open(
            Files.createTempFile(directory, "lodestone-sorted-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    SortedRun run = new SortedRun(file, level);
    try {
      run.write(entries);
      return run;
    } catch (IOException e) {
      run.close();
      throw new IOException(
          "cannot write a temporary file in " + directory + ": " + e.getMessage(), e);
    } catch (RuntimeException e) {
      run.close();
      throw e;
    }
  }

  private void write(EntryCursor entries) throws IOException {
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16));
    while (entries.next()) {
      ByteString key = entries.key();
      ByteString value = entries.value();
      mark(key);
      out.writeInt(key.size());
      out.writeInt(value.size());
      key.writeTo(out);
      value.writeTo(out);
      size += 2 * Integer.BYTES + (long) key.size() + value.size();
      lastKey = key;
    }
    out.flush();
  }

  /** Remembers where {@code key} is, unless another one is remembered shortly before it. */
  private void mark(ByteString key) {
    int marks = markedKeys.size();
    if (marks > 0 && size - markedPositions.get(marks - 1) < markEvery) {
      return;
    }
    if (marks == MOST_MARKS) {
      for (int i = 0; i < MOST_MARKS / 2; i++) {
        markedKeys.set(i, markedKeys.get(2 * i));
        markedPositions.set(i, markedPositions.get(2 * i));
      }
      markedKeys.subList(MOST_MARKS / 2, MOST_MARKS).clear();
      markedPositions.subList(MOST_MARKS / 2, MOST_MARKS).clear();
      markEvery *= 2;
    }
    markedKeys.add(key);
    markedPositions.add(size);
  }

  int level() {
    return level;
  }

  Optional<ByteString> get(ByteString key) throws IOException {
    if (SpillingMap.ORDER.compare(key, lastKey) > 0) {
      return Optional.empty(); // as for most new keys, whose names often ascend
    }
    EntryCursor entries = from(key);
    return entries.next() && entries.key().equals(key)
        ? Optional.of(entries.value())
        : Optional.empty();
  }

  /** The entries whose keys are not below {@code key}. */
  EntryCursor from(ByteString key) {
    int found = Collections.binarySearch(markedKeys, key, SpillingMap.ORDER);
    int mark = found >= 0 ? found : -found - 2;
    return new Reader(mark < 0 ? 0 : markedPositions.get(mark), key);
  }

  /** Reads the file from a position on; several can do that at the same time. */
  private final class Reader implements EntryCursor {
    private final DataInputStream in;
    private final ByteString from;
    private long unread;
    private ByteString key = ByteString.EMPTY;
    private ByteString value = ByteString.EMPTY;
    private int valueBytes;

    /**
     * @param from keys below it are skipped
     */
    Reader(long position, ByteString from) {
      this.in = new DataInputStream(new BufferedInputStream(new Bytes(position), BUFFER_BYTES));
      this.from = from;
      this.unread = size - position;
    }

    @Override
    public boolean next() throws IOException {
      do {
        in.skipNBytes(valueBytes);
        valueBytes = 0;
        if (unread == 0) {
          return false;
        }
        int keyBytes = in.readInt();
        valueBytes = in.readInt();
        key = ByteString.copyFrom(in.readNBytes(keyBytes));
        unread -= 2 * Integer.BYTES + (long) keyBytes + valueBytes;
      } while (SpillingMap.ORDER.compare(key, from) < 0);
      value = ByteString.EMPTY;
      return true;
    }

    @Override
    public ByteString key() {
      return key;
    }

    @Override
    public ByteString value() throws IOException {
      if (valueBytes > 0) {
        value = ByteString.copyFrom(in.readNBytes(valueBytes));
        valueBytes = 0;
      }
      return value;
    }
  }

  /** The file's bytes from a position on. Does not use the channel's own position. */
  private final class Bytes extends InputStream {
    private long position;

    Bytes(long position) {
      this.position = position;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int read = file.read(ByteBuffer.wrap(into, offset, length), position);
      position += Math.max(read, 0);
      return read;
    }

    @Override
    public long skip(long bytes) {
      long skipped = Math.min(bytes, size - position);
      position += skipped;
      return skipped;
    }
  }

  /** Deletes the file. */
  @Override
  public void close() throws IOException {
    file.close();
  }
}
