package io.lodestone.mvcc.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.log.Change;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues events and tasks for the watch thread. If the waiting events exceed a limit of bytes, new
 * events are dropped until the watch thread has noticed that. The watchers then read the dropped
 * events from the stored history. Events that nobody watches do not wake the watch thread.
 * Thread-safe.
 */
final class WatchInbox implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchInbox.class);
  private static final int CHANGE_OVERHEAD_BYTES = 200;

  /** Takes changes of complete revisions, up to a given one. */
  @FunctionalInterface
  interface Delivery {
    void deliver(long revision, List<Change> changes);
  }

  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final Thread thread;
  private final long maxBytes;
  private final BooleanSupplier watched;
  private final Delivery delivery;
  private final LongConsumer overrun;
  private final Object lock = new Object();
  private volatile boolean closed;

  @GuardedBy("lock")
  private long waitingBytes;

  @GuardedBy("lock")
  private boolean dropping;

  @GuardedBy("lock")
  private long droppedTo;

  /**
   * The last revision that nobody watched and that the watch thread does not know of; 0 for none.
   */
  @GuardedBy("lock")
  private long passedTo;

  /**
   * @param watched whether there are watchers, including those that are not registered yet
   * @param overrun called in place of dropped changes, with their last revision
   * @param lost called with the failure that ends the watch thread
   */
  WatchInbox(
      long maxBytes,
      BooleanSupplier watched,
      Delivery delivery,
      LongConsumer overrun,
      Consumer<Throwable> lost) {
    this.thread = Threads.daemon("watch", Threads.reportingFailure(this::run, lost));
    this.maxBytes = maxBytes;
    this.watched = watched;
    this.delivery = delivery;
    this.overrun = overrun;
  }

  void start() {
    thread.start();
  }

  void post(Runnable task) {
    synchronized (lock) {
      notifyPassed();
      tasks.add(task);
    }
  }

  @GuardedBy("lock")
  private void notifyPassed() {
    if (passedTo > 0) {
      long revision = passedTo;
      passedTo = 0;
      tasks.add(() -> delivery.deliver(revision, List.of()));
    }
  }

  void handOver(long revision, List<Change> changes) {
    long bytes = size(changes);
    synchronized (lock) {
      if (dropping) {
        droppedTo = revision;
        return;
      }
      if (!watched.getAsBoolean()) {
        passedTo = revision;
        return;
      }
      notifyPassed();
      if (waitingBytes > 0 && waitingBytes + bytes > maxBytes) {
        drop(revision);
        return;
      }
      waitingBytes += bytes;
      tasks.add(() -> take(revision, changes, bytes));
    }
  }

  /**
   * Records that the changes up to {@code revision} are not handed over, because they are too many.
   */
  void skip(long revision) {
    synchronized (lock) {
      if (dropping) {
        droppedTo = revision;
      } else if (watched.getAsBoolean()) {
        notifyPassed();
        drop(revision);
      } else {
        passedTo = revision;
      }
    }
  }

  @GuardedBy("lock")
  private void drop(long revision) {
    dropping = true;
    droppedTo = revision;
    tasks.add(() -> overrun.accept(endOfDropping()));
  }

  private static long size(List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      bytes += change.valueBytes() + CHANGE_OVERHEAD_BYTES;
    }
    return bytes;
  }

  private void take(long revision, List<Change> changes, long bytes) {
    delivery.deliver(revision, changes);
    synchronized (lock) {
      waitingBytes -= bytes;
    }
  }

  private long endOfDropping() {
    synchronized (lock) {
      dropping = false;
      return droppedTo;
    }
  }

  private void run() {
    while (!closed) {
      try {
        tasks.take().run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (RuntimeException e) {
        // The failure of one sink must not affect the others.
        LOG.atError().setCause(e).log("could not notify a watcher");
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    post(() -> {});
    try {
      if (thread.isAlive()) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
