package io.lodestone.concurrent;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Divides a heap between the backups of one process.
 *
 * <p>Each backup sizes its buffers by an equal share. Nothing is borrowed, so a log never waits for
 * memory, and a backup that is stuck holds only its own. Ask for a size each time a buffer is
 * filled: it changes as backups come and go. Tasks that read whole parts cannot choose their size,
 * and take turns instead. Thread-safe.
 */
@NullMarked
public final class HeapShares {
  /** Static, as the heap itself is. */
  public static final HeapShares PROCESS = new HeapShares(Runtime.getRuntime().maxMemory());

  /**
   * A busy backup holds about this many: received, queued and unstored changes, and the parts of a
   * segment and of a base with their encrypted copies.
   */
  private static final int BUFFERS_PER_BACKUP = 8;

  private static final long MIN_BUFFER_BYTES = 256 << 10;

  /** A task needs about a quarter of this. */
  private static final long HEAP_BYTES_PER_TASK = 120 << 20;

  private final long heapBytes;
  private final AtomicInteger backups = new AtomicInteger();
  private final Semaphore tasks;

  /** A share or a turn. Close it once. */
  public interface Claim extends AutoCloseable {
    @Override
    void close();
  }

  HeapShares(long heapBytes) {
    this.heapBytes = heapBytes;
    this.tasks =
        new Semaphore(
            (int) Math.min(Integer.MAX_VALUE, Math.max(1, heapBytes / HEAP_BYTES_PER_TASK)), true);
  }

  /** Counts one more backup. Never waits. */
  public Claim join() {
    backups.incrementAndGet();
    return backups::decrementAndGet;
  }

  /** Waits until the heap has room for another task. A log's thread must not call this. */
  public Claim awaitTaskTurn() throws InterruptedException {
    tasks.acquire();
    return tasks::release;
  }

  /**
   * The most that one buffer may hold; the whole heap in a process without backups. Several backups
   * share half of the heap, and leave the rest to tasks and connections.
   */
  public long bufferBytes() {
    int count = backups.get();
    if (count == 0) {
      return heapBytes;
    }
    long share = count == 1 ? heapBytes : heapBytes / 2 / count;
    return Math.max(MIN_BUFFER_BYTES, share / BUFFERS_PER_BACKUP);
  }

  /** Divides a limit that was chosen for a whole process, down to {@code least}. */
  public int divide(int limit, int least) {
    return Math.min(limit, Math.max(least, limit / Math.max(1, backups.get())));
  }

  /** Lowers a number of pieces to what fits into one buffer, if there are several backups. */
  public int fitting(int wanted, long pieceBytes) {
    return backups.get() < 2
        ? wanted
        : (int) Math.max(1, Math.min(wanted, bufferBytes() / pieceBytes));
  }
}
