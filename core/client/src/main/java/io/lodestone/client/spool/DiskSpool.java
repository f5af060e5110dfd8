package io.lodestone.client.spool;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.revisions.files.BulkWork;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullUnmarked;

/**
 * Queues byte strings in files. One thread writes them and another one reads them. The caller tells
 * the reader how many byte strings it may take, and synchronizes the two threads. A file is deleted
 * as soon as it has been read.
 *
 * <p>Each file is a sequence of frames: length of the body (4 bytes), its CRC-32C (4 bytes), the
 * body. Files do not outlive the process. Beside etcd they are still synced, to bound dirty data,
 * but without the pauses of bulk work.
 */
@NullUnmarked
final class DiskSpool implements AutoCloseable {
  static final String DAMAGE_HINT = "the spool's disk is faulty: move the spool to another disk";

  private static final int HEADER = 2 * Integer.BYTES;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final long FILE_BYTES = 16L << 20;
  private static final long SYNC_BYTES = 1 << 20;

  private final ScratchDirectory directory;
  private final long limitBytes;
  private final AtomicLong bytes = new AtomicLong();

  /** The part of {@code bytes} that was read, and whose file is still there. */
  private volatile long consumedBytes;

  private final Deque<Segment> segments = new ArrayDeque<>();

  /** Used by the writer: the current file, its unwritten end, and how much of it is published. */
  private Segment lastSegment;

  private ByteBuffer unwritten = ByteBuffer.allocate(0);
  private long publishedBytes;
  private int nextFile;
  private long unsyncedBytes;

  /** Used by the reader: the first file, and its bytes that were read ahead. */
  private volatile Segment head;

  private ByteBuffer ahead = ByteBuffer.allocate(0);
  private long readBytes;

  private static final class Segment {
    private final Path path;
    private final FileChannel channel;
    private volatile long readableBytes;
    private volatile boolean complete;

    Segment(Path path) throws IOException {
      this.path = path;
      this.channel =
          PrivateFiles.open(
              path,
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
    }

    void delete() throws IOException {
      channel.close();
      Files.deleteIfExists(path);
    }
  }

  DiskSpool(ScratchDirectory directory, long limitBytes) {
    this.directory = directory;
    this.limitBytes = limitBytes;
  }

  /** Bytes on disk that were not read yet. */
  long waitingBytes() {
    return Math.max(0, bytes.get() - consumedBytes);
  }

  /**
   * Adds a body of at least one byte, which can still be rolled back. Called by the writer. Fails
   * at the limit, and at the {@link DiskReserve}.
   */
  void append(ByteBuffer body) throws IOException {
    int size = HEADER + body.remaining();
    if (bytes.get() + size > limitBytes) {
      throw new LodestoneException(
          "the reader fell behind: "
              + Quantities.bytes(limitBytes)
              + " of changes are buffered in "
              + directory.path(),
          "let the reader catch up, or give the spool more space; then follow the cluster again");
    }
    openSegment();
    bytes.addAndGet(size);
    CRC32C crc = new CRC32C();
    crc.update(body.duplicate());
    put(ByteBuffer.allocate(HEADER).putInt(body.remaining()).putInt((int) crc.getValue()).flip());
    put(body);
  }

  private void openSegment() throws IOException {
    if (unwritten.capacity() == 0) {
      unwritten = ByteBuffer.allocate(BUFFER_BYTES); // most spools never reach the disk
    }
    if (lastSegment == null) {
      lastSegment = new Segment(directory.existingPath().resolve("tail-" + nextFile++ + ".spool"));
      publishedBytes = 0;
      synchronized (segments) {
        segments.addLast(lastSegment);
      }
    }
  }

  private void put(ByteBuffer part) throws IOException {
    if (part.remaining() > unwritten.remaining()) {
      flush();
    }
    if (part.remaining() > unwritten.remaining()) {
      writeFully(part);
    } else {
      unwritten.put(part);
    }
  }

  private void flush() throws IOException {
    writeFully(unwritten.flip());
    unwritten.clear();
  }

  private void writeFully(ByteBuffer part) throws IOException {
    while (part.hasRemaining()) {
      unsyncedBytes += lastSegment.channel.write(part);
    }
    if (unsyncedBytes >= SYNC_BYTES) {
      DiskReserve.requireRoom(directory.existingPath(), SYNC_BYTES);
      unsyncedBytes = 0;
      if (BulkWork.isPaced()) {
        lastSegment.channel.force(false);
      }
    }
  }

  /** Makes everything appended readable. Called by the writer. */
  void publish() throws IOException {
    if (lastSegment == null) {
      return;
    }
    flush();
    publishedBytes = lastSegment.channel.position();
    lastSegment.readableBytes = publishedBytes;
    if (publishedBytes >= FILE_BYTES) {
      lastSegment.complete = true;
      lastSegment = null;
    }
  }

  /** Discards everything appended since {@link #publish}. Called by the writer. */
  void rollback() throws IOException {
    if (lastSegment == null) {
      return;
    }
    bytes.addAndGet(publishedBytes - lastSegment.channel.position() - unwritten.position());
    unwritten.clear();
    lastSegment.channel.truncate(publishedBytes);
    lastSegment.channel.position(publishedBytes);
  }

  /**
   * The next published body, valid until the next call. Called by the reader, which knows that
   * there is one.
   */
  ByteBuffer read() throws IOException {
    ByteBuffer header = take(HEADER);
    int size = header.getInt();
    int expected = header.getInt();
    if (size <= 0 || size > head.readableBytes - readBytes + ahead.remaining()) {
      throw damaged();
    }
    ByteBuffer body = take(size);
    CRC32C crc = new CRC32C();
    crc.update(body.duplicate());
    if ((int) crc.getValue() != expected) {
      throw damaged();
    }
    consumedBytes = readBytes - ahead.remaining();
    return body;
  }

  private ByteBuffer take(int size) throws IOException {
    nextFileIfRead();
    if (ahead.remaining() < size) {
      fill(size);
    }
    ByteBuffer taken = ahead.slice(ahead.position(), size);
    ahead.position(ahead.position() + size);
    return taken;
  }

  private void nextFileIfRead() throws IOException {
    Segment current = head;
    boolean read = current != null && current.complete && readBytes == current.readableBytes;
    if (read && !ahead.hasRemaining()) {
      bytes.addAndGet(-readBytes);
      consumedBytes = 0;
      current.delete();
      head = null;
    }
    if (head == null) {
      synchronized (segments) {
        head = segments.removeFirst();
      }
      readBytes = 0;
    }
  }

  /** Reads published bytes only, since later ones may still be discarded. */
  private void fill(int size) throws IOException {
    ByteBuffer bigger = ByteBuffer.allocate(Math.max(size, BUFFER_BYTES)).put(ahead);
    int readable = (int) Math.min(bigger.remaining(), head.readableBytes - readBytes);
    bigger.limit(bigger.position() + readable);
    while (bigger.hasRemaining()) {
      int count = head.channel.read(bigger, readBytes);
      if (count < 0) {
        throw damaged();
      }
      readBytes += count;
    }
    ahead = bigger.flip();
    if (ahead.remaining() < size) {
      throw damaged();
    }
  }

  private CorruptDataException damaged() {
    return new CorruptDataException(
        "spool file " + head.path + " is damaged before byte " + readBytes, DAMAGE_HINT);
  }

  @Override
  public void close() throws IOException {
    if (head != null) {
      head.delete();
    }
    synchronized (segments) {
      for (Segment segment : segments) {
        segment.delete();
      }
    }
  }
}
