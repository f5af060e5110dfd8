package io.lodestone.testkit.simulation;

import io.lodestone.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets one real thread run at a time. Passing the baton publishes the holder's writes to the next
 * holder. Thread-safe.
 */
final class Baton {
  /** Shared by all simulations, since starting a thread costs more than a short simulation. */
  private static final Executor POOL =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          2,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Threads.numberedDaemons("simulated"));

  private volatile @Nullable Thread holder;

  void passTo(Thread next) {
    holder = next;
    LockSupport.unpark(next);
  }

  /** Passes the baton to a thread from the pool, which runs {@code task}. */
  void passToPool(Runnable task) {
    holder = null;
    POOL.execute(task);
  }

  /** Waits for the baton, after the caller has passed it on. An interrupt stays set. */
  void await() {
    Thread self = Thread.currentThread();
    boolean interrupted = false;
    while (!self.equals(holder)) {
      LockSupport.park(this);
      interrupted |= Thread.interrupted();
    }
    if (interrupted) {
      self.interrupt();
    }
  }
}
