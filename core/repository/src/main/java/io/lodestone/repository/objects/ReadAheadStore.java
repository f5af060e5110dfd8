package io.lodestone.repository.objects;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the threads that read ahead in one open repository. A reader may leave requests behind, for
 * example when its search ends early. Closing the store ends them and waits for them, so none
 * outlives the job that opened the repository. Thread-safe.
 */
@NullMarked
public final class ReadAheadStore extends ForwardingStore {
  /**
   * The most requests of one reader. It is below the 50 connections of the S3 client. Entries of
   * the greatest usual size take a quarter of the heap.
   */
  public static final int WIDEST =
      (int) Math.max(2, Math.min(40, Runtime.getRuntime().maxMemory() >> 22));

  private static final Logger LOG = LoggerFactory.getLogger(ReadAheadStore.class);
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  /** Bounds the requests of all repositories in a process. */
  private static final Semaphore SLOTS = new Semaphore(2 * WIDEST);

  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          2 * WIDEST,
          2,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Threads.daemons("repository-read-ahead"));

  /**
   * @param store closed with this one
   */
  public ReadAheadStore(ObjectStore store) {
    super(store);
  }

  /**
   * Starts a request on a thread of the owner below {@code view}. Does nothing if there is no
   * owner, or if it is busy or closed; the reader then has to run the request itself.
   */
  public static void offer(ObjectStore view, Runnable request) {
    if (view instanceof ReadAheadStore owner) {
      owner.offer(request);
    } else if (view instanceof ForwardingStore forwarding) {
      offer(forwarding.delegate(), request);
    }
  }

  private void offer(Runnable request) {
    if (!SLOTS.tryAcquire()) {
      return;
    }
    try {
      threads.execute(
          () -> {
            try {
              request.run();
            } finally {
              SLOTS.release();
            }
          });
    } catch (RejectedExecutionException e) {
      SLOTS.release();
    }
  }

  /** Closes the connections before it waits, since an interrupt does not end a socket's read. */
  @Override
  public void close() {
    threads.shutdownNow();
    try {
      super.close();
    } finally {
      stopAndAwait(threads);
    }
  }

  /**
   * Interrupts threads that read ahead, and waits for them, even if this thread is interrupted. A
   * thread that hangs in a system call is left behind after a few seconds.
   */
  public static void stopAndAwait(ExecutorService readers) {
    readers.shutdownNow();
    if (!Uninterruptibles.awaitTerminationUninterruptibly(readers, LONGEST_WAIT)) {
      LOG.atWarn().log("a request to the repository does not end; continuing without it");
    }
  }
}
