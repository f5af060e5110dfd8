package io.lodestone.mvcc.watch;

import io.lodestone.concurrent.Threads;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Reads the history for unsynced watchers, one group at a time. Thread-safe. */
final class UnsyncedWatcherThread implements AutoCloseable {
  /** Reads that wait for the thread; at most one. */
  private final BlockingQueue<Runnable> readings = new LinkedBlockingQueue<>();

  private final Thread thread;
  private volatile boolean closed;

  /** {@code lost} is called with the failure that ends the thread. */
  UnsyncedWatcherThread(Consumer<Throwable> lost) {
    thread = Threads.daemon("watch-history", Threads.reportingFailure(this::run, lost));
  }

  void start() {
    thread.start();
  }

  void execute(Runnable reading) {
    readings.add(reading);
  }

  private void run() {
    try {
      while (!closed) {
        readings.take().run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the read that is in progress. */
  @Override
  public void close() {
    closed = true;
    execute(() -> {});
    try {
      if (thread.isAlive()) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
