package io.lodestone.console.keys;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Makes pools whose threads end when they have been idle for a minute. */
final class BackgroundThreads {
  private BackgroundThreads() {}

  /** Runs every task, a few at a time. */
  static ExecutorService queueing(ThreadFactory factory, int threads) {
    return pool(factory, threads, new LinkedBlockingQueue<>());
  }

  /** Runs one task at a time. If more than {@code waiting} queue up, the oldest is dropped. */
  static ExecutorService droppingOldest(ThreadFactory factory, int waiting) {
    return pool(factory, 1, new ArrayBlockingQueue<>(waiting));
  }

  private static ExecutorService pool(
      ThreadFactory factory, int threads, BlockingQueue<Runnable> queue) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            queue,
            factory,
            new ThreadPoolExecutor.DiscardOldestPolicy());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
