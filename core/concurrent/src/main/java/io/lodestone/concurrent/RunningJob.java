package io.lodestone.concurrent;

import java.io.IOException;
import java.util.Optional;

/**
 * A job, such as a backup, that runs on a thread of its own until it ends or is closed. If the job
 * fails, {@link #await} or {@link #close} throws that failure. Thread-safe.
 */
public final class RunningJob implements AutoCloseable {
  private final Thread thread;
  private final Runnable stop;
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile boolean reported;

  /** What a job does. */
  @FunctionalInterface
  public interface Work {
    void run() throws IOException, InterruptedException;
  }

  private RunningJob(String name, Work work, Runnable stop) {
    this.thread = Threads.named(name, () -> run(work));
    this.stop = stop;
  }

  /**
   * Starts {@code work} on a new thread with this name.
   *
   * @param stop makes {@code work} return soon; it is called from another thread, perhaps before
   *     {@code work} has begun
   */
  public static RunningJob start(String name, Work work, Runnable stop) {
    RunningJob job = new RunningJob(name, work, stop);
    job.thread.start();
    return job;
  }

  /** Returns false once the job has ended, with or without a failure. */
  public boolean isRunning() {
    return thread.isAlive();
  }

  /** Waits until the job has ended, and throws its failure, if any. */
  public void await() throws IOException, InterruptedException {
    thread.join();
    throwFailure();
  }

  /**
   * Stops the job and waits until it has ended. Throws the job's failure, unless an earlier call
   * has thrown it. An interrupt of the caller is passed on to the job, and stays set.
   */
  @Override
  public void close() throws IOException {
    stop.run();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
        thread.interrupt();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    if (!reported) {
      throwFailure();
    }
  }

  private void run(Work work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      // Only close interrupts this thread, so the job has ended as it was asked to.
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException | Error e) {
      failure = Optional.of(e);
    }
  }

  private void throwFailure() throws IOException {
    if (failure.isEmpty()) {
      return;
    }
    reported = true;
    if (failure.get() instanceof IOException checked) {
      throw checked;
    }
    if (failure.get() instanceof Error error) {
      throw error;
    }
    throw (RuntimeException) failure.get();
  }
}
