package io.lodestone.console.keys;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Makes pools of daemon threads that end when they have been idle for a minute. */
final class BackgroundThreads {
  private BackgroundThreads() {}

  /** Runs every task, a few at a time. */
  static ExecutorService queueing(String nameFormat, int threads) {
    return pool(nameFormat, threads, new LinkedBlockingQueue<>());
  }

  /** Runs one task at a time. If more than {@code waiting} queue up, the oldest is dropped. */
  static ExecutorService droppingOldest(String nameFormat, int waiting) {
    return pool(nameFormat, 1, new ArrayBlockingQueue<>(waiting));
  }

  private static ExecutorService pool(
      String nameFormat, int threads, BlockingQueue<Runnable> queue) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            queue,
            new ThreadFactoryBuilder().setNameFormat(nameFormat).setDaemon(true).build(),
            new ThreadPoolExecutor.DiscardOldestPolicy());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
