package io.lodestone.replica;

import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.Engine;
import io.lodestone.replica.raft.LogPosition;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Syncs applied Raft entries to disk on a thread of its own, so that the next entries can be
 * applied meanwhile. Confined to the thread that applies the entries.
 */
final class BackgroundFsync implements AutoCloseable {
  /** The shortest time between two syncs, since even a small one costs the disk time. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Threads.daemons("replica-sync"));
  private Optional<CompletableFuture<LogPosition>> running = Optional.empty();
  private long beganNanos = System.nanoTime() - PAUSE_NANOS;
  private LogPosition begun;

  /** Begins with an engine that has everything up to {@code synced} on disk. */
  BackgroundFsync(LogPosition synced) {
    begun = synced;
  }

  /**
   * Begins to sync the entries up to {@code applied}, the last one that {@code engine} has applied.
   * Does nothing if there are no new entries, if a sync is running, or if one began a moment ago.
   */
  void begin(Engine engine, LogPosition applied) {
    long now = System.nanoTime();
    if (running.isPresent() || applied.equals(begun) || now - beganNanos < PAUSE_NANOS) {
      return;
    }
    begun = applied;
    beganNanos = now;
    running =
        Optional.of(
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    engine.sync();
                    return applied;
                  } catch (IOException e) {
                    throw new CompletionException(e);
                  }
                },
                thread));
  }

  /** The last entry of a sync that has finished since the last call; empty if none has. */
  Optional<LogPosition> finished() throws IOException {
    if (running.isEmpty() || !running.get().isDone()) {
      return Optional.empty();
    }
    return Optional.of(await());
  }

  private LogPosition await() throws IOException {
    CompletableFuture<LogPosition> ending = running.orElseThrow();
    running = Optional.empty();
    try {
      return ending.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }

  /** Continues with another engine, which has everything up to {@code synced} on disk. */
  void restart(LogPosition synced) throws IOException {
    if (running.isPresent()) {
      await();
    }
    begun = synced;
  }

  /** Waits for a running sync. */
  @Override
  public void close() throws IOException {
    try {
      if (running.isPresent()) {
        await();
      }
    } finally {
      thread.shutdown();
    }
  }
}
