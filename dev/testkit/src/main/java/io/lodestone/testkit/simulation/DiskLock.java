package io.lodestone.testkit.simulation;

import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.Optional;

/** A lock on a whole simulated file. Unlike a real one, a shared lock has only one holder too. */
final class DiskLock extends FileLock {
  private final DiskView view;
  private final Inode inode;

  private DiskLock(DiskChannel channel, DiskView view, Inode inode) {
    super(channel, 0, Long.MAX_VALUE, false);
    this.view = view;
    this.inode = inode;
  }

  /** Returns empty if another process holds the lock, and throws if the same one does. */
  static Optional<DiskLock> tryAcquire(DiskChannel channel, DiskView view, Inode inode) {
    if (inode.lock == null) {
      inode.lock = new DiskLock(channel, view, inode);
      return Optional.of(inode.lock);
    }
    if (inode.lock.view.equals(view)) {
      throw new OverlappingFileLockException();
    }
    return Optional.empty();
  }

  @Override
  public boolean isValid() {
    return equals(inode.lock);
  }

  @Override
  public void release() {
    if (isValid()) {
      inode.lock = null;
    }
  }
}
