package io.lodestone.concurrent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** One call that runs on a thread of its own while its owner does other work. Thread-safe. */
public final class BackgroundTask<T> implements AutoCloseable {
  private final FutureTask<T> task;
  private final Thread thread;

  private BackgroundTask(String name, Callable<T> call) {
    this.task = new FutureTask<>(call);
    this.thread = Threads.daemon(name, task);
  }

  /** Starts {@code call} on a thread of this name. */
  public static <T> BackgroundTask<T> start(String name, Callable<T> call) {
    BackgroundTask<T> started = new BackgroundTask<>(name, call);
    started.thread.start();
    return started;
  }

  public boolean isDone() {
    return task.isDone();
  }

  /** Waits for the call's result, and fails as the call has. */
  public T result() throws IOException, InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException(thread.getName() + " has failed", e.getCause());
    }
  }

  /** Fails if the call has failed. Never waits. */
  public void throwIfFailed() {
    try {
      if (isDone()) {
        T unused = result();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Interrupts the call if it still runs, and waits until it has ended. */
  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
