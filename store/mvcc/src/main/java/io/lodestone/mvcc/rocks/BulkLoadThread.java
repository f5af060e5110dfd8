package io.lodestone.mvcc.rocks;

import com.google.common.base.Throwables;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Runs one step of a bulk load on a thread of its own, while the caller prepares the next step.
 * Used by one thread at a time.
 */
final class BulkLoadThread implements AutoCloseable {
  private final String name;
  private final ExecutorService thread;
  private Future<?> step = CompletableFuture.completedFuture(null);

  /** A step. Its exceptions are thrown by the call that waits for its end. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  BulkLoadThread(String name) {
    this.name = name;
    this.thread = Executors.newSingleThreadExecutor(BulkWork.threads(name));
  }

  /** Begins a step once the previous one has succeeded. If that has failed, throws its failure. */
  void begin(Step next) throws IOException {
    await();
    step =
        thread.submit(
            () -> {
              next.run();
              return null;
            });
  }

  /** When this returns, every step has succeeded. */
  void await() throws IOException {
    try {
      step.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(name + " was interrupted");
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
      Throwables.throwIfUnchecked(e.getCause());
      throw new IOException(name + " failed", e);
    }
  }

  /** Waits for the step that is in progress. */
  @Override
  public void close() {
    thread.shutdown();
    boolean interrupted = false;
    while (!thread.isTerminated()) {
      try {
        thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        // The store must not close under the thread; a step takes a moment.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
