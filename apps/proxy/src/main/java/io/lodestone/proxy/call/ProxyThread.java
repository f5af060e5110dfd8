package io.lodestone.proxy.call;

import io.lodestone.concurrent.PeriodicTasks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that owns the state of a proxy. It is an event loop: no task may block.
 * Thread-safe.
 */
public final class ProxyThread implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyThread.class);

  private final ScheduledExecutorService loop;

  public ProxyThread(ScheduledExecutorService loop) {
    this.loop = loop;
  }

  /** Runs {@code task} after the current one, never inside it. */
  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.atDebug().setCause(e).log("the proxy has stopped; dropping a task");
    }
  }

  /** Runs {@code task} once, after {@code delay}. */
  public Cancellable schedule(Duration delay, Runnable task) {
    Future<?> timer = loop.schedule(logged(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  /** Runs {@code task} after each {@code interval}, also if it has failed before. */
  public Cancellable repeat(Duration interval, Runnable task) {
    return PeriodicTasks.withFixedDelay(loop, interval, task)::run;
  }

  /** Computes a value on this thread, for a caller on any thread. */
  public <T> CompletableFuture<T> supply(Supplier<T> value) {
    return CompletableFuture.supplyAsync(value, loop);
  }

  /** Begins asynchronous work on this thread, for a caller on any thread. */
  public <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> work) {
    return CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, loop);
  }

  private static Runnable logged(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.atError().setCause(e).log("a timer of the proxy failed");
      }
    };
  }
}
