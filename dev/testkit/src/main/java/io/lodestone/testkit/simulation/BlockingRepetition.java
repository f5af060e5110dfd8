package io.lodestone.testkit.simulation;

import io.lodestone.concurrent.Scheduler;
import java.time.Duration;

/** Repeats a task that may wait, on a simulated thread of its own. */
final class BlockingRepetition implements Scheduler.Repetition {
  /** As long as {@link Scheduler#system} waits. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private final EventLoop loop;
  private final SimulatedProcess process;
  private final Duration delay;
  private final Scheduler.BlockingTask task;
  private final SimulatedThread thread;
  private boolean closed;

  BlockingRepetition(
      EventLoop loop, SimulatedProcess process, Duration delay, Scheduler.BlockingTask task) {
    this.loop = loop;
    this.process = process;
    this.delay = delay;
    this.task = task;
    this.thread = new SimulatedThread(loop, process, this::repeat, loop::fail);
  }

  SimulatedThread thread() {
    return thread;
  }

  private void repeat() {
    while (!closed) {
      try {
        task.run();
      } catch (InterruptedException e) {
        // As in an executor, an interrupt ends only this run. The loop sees whether it is closed.
      }
      pause();
    }
  }

  private void pause() {
    boolean unused = Thread.interrupted(); // An executor also clears the flag between two runs.
    try {
      if (!closed) {
        process.sleep(delay);
      }
    } catch (InterruptedException e) {
      // Only close interrupts the pause, and the loop ends then.
    }
  }

  /** Waits for the end of the current run, unless the caller is an event, which cannot wait. */
  @Override
  public void close() {
    if (closed || !process.isRunning()) {
      return;
    }
    closed = true;
    thread.interrupt();
    if (loop.isInDriver()) {
      loop.run(thread::hasEnded, STOP_LIMIT.toNanos());
    } else {
      loop.currentThread().filter(caller -> !caller.equals(thread)).ifPresent(this::awaitEnd);
    }
  }

  private void awaitEnd(SimulatedThread caller) {
    try {
      caller.join(thread, STOP_LIMIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
