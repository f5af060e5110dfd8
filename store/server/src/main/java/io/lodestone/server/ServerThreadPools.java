package io.lodestone.server;

import io.lodestone.concurrent.Threads;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The bounded thread pools of a server. If a pool's queue is full, tasks are rejected. */
final class ServerThreadPools implements AutoCloseable {
  private static final int QUEUED_READS = 4096;
  private static final int QUEUED_CHORES = 256;
  private static final int BACKGROUND_THREADS = 8;
  private static final int LOGIN_THREADS = 2;
  private static final long IDLE_SECONDS = 30;

  /** Reads of more than one key. */
  final ExecutorService reads;

  /** Snapshots, hashes, defragmentation, changes of members, the count of keys. */
  final ExecutorService background;

  /** Passwords and signatures. */
  final ExecutorService logins;

  /**
   * Notifications to clients that wait for a lock or watch an election; at most one task for each
   * client.
   */
  final ExecutorService tellers;

  /** Ticks of leases and compaction. */
  final ScheduledExecutorService timer;

  ServerThreadPools(int cores) {
    reads = pool("store-read", Math.max(2, cores), QUEUED_READS);
    background = pool("store-background", BACKGROUND_THREADS, QUEUED_CHORES);
    logins = pool("store-login", LOGIN_THREADS, QUEUED_CHORES);
    tellers = Executors.newSingleThreadExecutor(Threads.numberedDaemons("store-tell", 1));
    timer = Executors.newSingleThreadScheduledExecutor(Threads.numberedDaemons("store-timer", 1));
  }

  private List<ExecutorService> all() {
    return List.of(timer, tellers, reads, background, logins);
  }

  private static ExecutorService pool(String name, int threads, int queued) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(queued),
            Threads.numberedDaemons(name, 1));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Interrupts the running tasks and waits for their end. */
  @Override
  public void close() {
    for (ExecutorService pool : all()) {
      pool.shutdownNow();
    }
    try {
      for (ExecutorService pool : all()) {
        pool.awaitTermination(IDLE_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
