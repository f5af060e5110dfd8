package io.lodestone.testkit.simulation;

import io.lodestone.concurrent.Scheduler;
import java.time.Duration;

/** Repeats a task that never waits, as events of its process. */
final class InlineRepetition implements Scheduler.Repetition {
  private final SimulatedProcess process;
  private final Duration delay;
  private final Runnable task;
  private boolean closed;

  InlineRepetition(SimulatedProcess process, Duration delay, Runnable task) {
    this.process = process;
    this.delay = delay;
    this.task = task;
  }

  void start() {
    process.after(Duration.ZERO, this::run);
  }

  private void run() {
    if (!closed) {
      task.run();
      process.afterSleep(delay, this::run);
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
