package io.lodestone.testkit;

import io.lodestone.concurrent.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a task that blocks. Without an executor, {@link CompletableFuture} would use the common
 * pool, which on JDK 25 and two cores has one thread: a second task would wait for the first.
 */
@NullMarked
public final class OwnThread {
  private OwnThread() {}

  public static CompletableFuture<Void> run(Runnable task) {
    return CompletableFuture.runAsync(task, OwnThread::start);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, OwnThread::start);
  }

  private static void start(Runnable task) {
    Threads.daemon("test-task", task).start();
  }
}
