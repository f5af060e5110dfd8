package io.lodestone.revisions.files;

import io.lodestone.concurrent.Scheduler;
import java.time.Duration;
import java.time.Instant;

/** A clock that moves only while somebody sleeps. */
final class SleepCountingClock implements Scheduler {
  long nanos;

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public Instant now() {
    return Instant.EPOCH.plusNanos(nanos);
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    nanos += duration.toNanos();
  }

  @Override
  public Repetition repeat(String name, Duration delay, Runnable task) {
    return Scheduler.system().repeat(name, delay, task);
  }

  @Override
  public Repetition repeatBlocking(String name, Duration delay, BlockingTask task) {
    return Scheduler.system().repeatBlocking(name, delay, task);
  }
}
