package io.lodestone.testkit.simulation;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An open file or directory of a simulated disk. */
final class DiskChannel extends FileChannel {
  private final DiskView view;
  private final Volume volume;
  private final Inode inode;
  private final boolean readable;
  private final boolean writable;
  private final boolean appending;
  private boolean interruptible;
  private long position;

  DiskChannel(DiskView view, Volume volume, Inode inode, Set<? extends OpenOption> options) {
    this.view = view;
    this.volume = volume;
    this.inode = inode;
    writable = writes(options);
    readable = options.contains(READ) || !writable;
    appending = options.contains(APPEND);
  }

  static boolean writes(Set<? extends OpenOption> options) {
    return options.contains(WRITE) || options.contains(APPEND);
  }

  /**
   * In the JDK, an interrupt closes a FileChannel, but not the streams that {@code Files} opens.
   */
  void closeOnInterrupt() {
    interruptible = true;
  }

  private void requireOpen() throws IOException {
    view.requireAlive();
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    if (interruptible && Thread.currentThread().isInterrupted()) {
      close();
      throw new ClosedByInterruptException();
    }
  }

  private void requireWritable() throws IOException {
    requireOpen();
    if (!writable) {
      throw new NonWritableChannelException();
    }
  }

  private void step() throws IOException {
    view.step();
    volume.requireHealthy();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int count = read(target, position);
    position += Math.max(0, count);
    return count;
  }

  @Override
  public int read(ByteBuffer target, long from) throws IOException {
    requireOpen();
    if (!readable) {
      throw new NonReadableChannelException();
    }
    return inode.read(target, from);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    int count = write(source, position());
    position += count;
    return count;
  }

  @Override
  public int write(ByteBuffer source, long from) throws IOException {
    requireWritable();
    step();
    return inode.write(source, from);
  }

  @Override
  public long position() throws IOException {
    requireOpen();
    return appending ? inode.size() : position;
  }

  @Override
  public FileChannel position(long newPosition) throws IOException {
    requireOpen();
    position = newPosition;
    return this;
  }

  @Override
  public long size() throws IOException {
    requireOpen();
    return inode.size();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    requireWritable();
    step();
    inode.truncate(size);
    position = Math.min(position, size);
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    requireOpen();
    step();
  }

  @Override
  public @Nullable FileLock tryLock(long from, long size, boolean shared) throws IOException {
    if (from != 0 || size != Long.MAX_VALUE) {
      throw unsupported("partial locks");
    }
    if (!shared) {
      requireWritable();
    }
    return DiskLock.tryAcquire(this, view, inode).orElse(null);
  }

  @Override
  protected void implCloseChannel() {
    release();
  }

  /** Gives up the lock and the file, at close or when the process dies. */
  void release() {
    if (!view.forget(this)) {
      return;
    }
    if (inode.lock != null && equals(inode.lock.channel())) {
      inode.lock.release();
    }
    inode.release();
  }

  @Override
  public FileLock lock(long from, long size, boolean shared) throws IOException {
    FileLock lock = tryLock(from, size, shared);
    if (lock == null) {
      throw unsupported("way to wait for a lock");
    }
    return lock;
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) {
    throw unsupported("scattering reads");
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) {
    throw unsupported("gathering writes");
  }

  @Override
  public long transferTo(long from, long count, WritableByteChannel target) {
    throw unsupported("transfers");
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long from, long count) {
    throw unsupported("transfers");
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long from, long size) {
    throw unsupported("memory maps");
  }

  private static UnsupportedOperationException unsupported(String feature) {
    return new UnsupportedOperationException("a simulated disk has no " + feature);
  }
}
