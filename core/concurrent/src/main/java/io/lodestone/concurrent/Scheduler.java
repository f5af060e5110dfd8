package io.lodestone.concurrent;

import java.time.Duration;
import java.time.Instant;

/**
 * Gives code its time and its background work, so that a simulation can replace both. Thread-safe.
 */
public interface Scheduler {
  /** Uses the machine's clocks, and a daemon thread for each repeated task. */
  static Scheduler system() {
    return SystemScheduler.INSTANCE;
  }

  /** A monotonic time with an arbitrary origin, as {@link System#nanoTime}. */
  long nanoTime();

  /** The time of day. */
  Instant now();

  void sleep(Duration duration) throws InterruptedException;

  /**
   * Runs {@code task} soon, and again {@code delay} after the end of each run, also of a failed
   * one. The task must neither sleep nor wait for a server.
   */
  Repetition repeat(String name, Duration delay, Runnable task);

  /** Like {@link #repeat}, for a task that may sleep or wait for a server. */
  Repetition repeatBlocking(String name, Duration delay, BlockingTask task);

  /** Returns the moment that is {@code duration} from now. */
  default Deadline deadlineAfter(Duration duration) {
    return new Deadline(this, nanoTime(), duration);
  }

  /** One run of a task that may wait. */
  @FunctionalInterface
  interface BlockingTask {
    void run() throws InterruptedException;
  }

  /** A task that is being repeated. */
  interface Repetition extends AutoCloseable {
    /** Interrupts the current run, waits some seconds at most for its end, and starts no other. */
    @Override
    void close();
  }
}
