package io.lodestone.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks again and again, also after a run has failed. An executor alone would cancel such a
 * task for good, and tell nobody. Of several failures in a row, only the first is logged as an
 * error.
 *
 * <p>Each method returns an action that cancels the task. A run that has begun is not interrupted.
 */
public final class PeriodicTasks {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTasks.class);

  private PeriodicTasks() {}

  /** Runs {@code task} after {@code first}, and then {@code delay} after the end of each run. */
  public static Runnable withFixedDelay(
      ScheduledExecutorService executor, Duration first, Duration delay, Runnable task) {
    return cancelling(
        executor.scheduleWithFixedDelay(
            new Guard(executor, task), nanos(first), nanos(delay), TimeUnit.NANOSECONDS));
  }

  /** The same, with a first run after {@code delay}. */
  public static Runnable withFixedDelay(
      ScheduledExecutorService executor, Duration delay, Runnable task) {
    return withFixedDelay(executor, delay, delay, task);
  }

  /** Runs {@code task} at the end of each {@code period}, however long the runs take. */
  public static Runnable atFixedRate(
      ScheduledExecutorService executor, Duration period, Runnable task) {
    return cancelling(
        executor.scheduleAtFixedRate(
            new Guard(executor, task), nanos(period), nanos(period), TimeUnit.NANOSECONDS));
  }

  private static Runnable cancelling(Future<?> schedule) {
    return () -> schedule.cancel(false);
  }

  /** Unlike {@link Duration#toNanos}, this does not fail for centuries. */
  private static long nanos(Duration duration) {
    return TimeUnit.NANOSECONDS.convert(duration);
  }

  /** Confined to the executor, which never lets two runs overlap. */
  private static final class Guard implements Runnable {
    private final ScheduledExecutorService executor;
    private final Runnable task;
    private boolean failing;

    Guard(ScheduledExecutorService executor, Runnable task) {
      this.executor = executor;
      this.task = task;
    }

    @Override
    public void run() {
      try {
        task.run();
        failing = false;
      } catch (RuntimeException | Error e) {
        // A shutdown interrupts the run, and closes what it uses.
        (failing || executor.isShutdown() ? LOG.atDebug() : LOG.atError())
            .setCause(e)
            .log("a periodic task failed, and will run again");
        failing = true;
      }
    }
  }
}
