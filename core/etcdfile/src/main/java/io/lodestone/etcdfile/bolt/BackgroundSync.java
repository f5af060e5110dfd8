package io.lodestone.etcdfile.bolt;

import io.lodestone.concurrent.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Syncs a file to disk while it is still being written, so that little is left for the last sync.
 * One sync runs at a time. If one fails, {@link #finish} fails too, since the operating system
 * reports a failure only once. Confined to one thread, besides its own.
 */
public final class BackgroundSync implements AutoCloseable {
  private static final long EVERY_BYTES = 64 << 20;

  private final Path path;
  private final FileChannel channel;
  private final ExecutorService executor =
      Executors.newSingleThreadExecutor(Threads.daemons("file-sync"));
  private Future<?> running = CompletableFuture.completedFuture(null);
  private long unsyncedBytes;

  /** Uses {@code path} for messages only. */
  public BackgroundSync(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  /**
   * Counts what was written, and begins a sync if there is enough to sync and none is in progress.
   */
  public void written(long bytes) throws IOException {
    unsyncedBytes += bytes;
    if (unsyncedBytes >= EVERY_BYTES && running.isDone()) {
      await();
      unsyncedBytes = 0;
      running = executor.submit(this::sync);
    }
  }

  private Void sync() throws IOException {
    channel.force(false);
    return null;
  }

  /** When this returns, all of the file is on disk. */
  public void finish() throws IOException {
    await();
    try {
      channel.force(true);
    } catch (IOException e) {
      throw notOnDisk(e);
    }
  }

  private void await() throws IOException {
    try {
      running.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while syncing " + path + " to disk", e);
    } catch (ExecutionException e) {
      throw notOnDisk(e.getCause());
    }
  }

  private IOException notOnDisk(Throwable cause) {
    return new IOException("cannot sync " + path + " to disk: " + cause.getMessage(), cause);
  }

  /** Ends the thread. To be closed before the channel. */
  @Override
  public void close() {
    executor.shutdown();
  }
}
