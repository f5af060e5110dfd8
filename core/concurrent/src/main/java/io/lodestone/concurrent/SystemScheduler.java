package io.lodestone.concurrent;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Implements {@link Scheduler#system}. Stateless. */
final class SystemScheduler implements Scheduler {
  static final Scheduler INSTANCE = new SystemScheduler();

  private static final long STOP_SECONDS = 10;

  private SystemScheduler() {}

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(TimeUnit.NANOSECONDS.convert(duration));
  }

  @Override
  public Repetition repeat(String name, Duration delay, Runnable task) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons(name));
    Runnable unused = PeriodicTasks.withFixedDelay(timer, Duration.ZERO, delay, task);
    return () -> stop(timer);
  }

  @Override
  public Repetition repeatBlocking(String name, Duration delay, BlockingTask task) {
    return repeat(
        name,
        delay,
        () -> {
          try {
            task.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // Only the repetition's end interrupts it.
          }
        });
  }

  private static void stop(ExecutorService timer) {
    timer.shutdownNow();
    try {
      boolean unused = timer.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
