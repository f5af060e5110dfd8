package io.lodestone.testkit.simulation;

import io.lodestone.concurrent.RunningJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A thread of a simulated process. It borrows a real thread, its carrier, while it has work. */
final class SimulatedThread {
  private final EventLoop loop;
  private final SimulatedProcess process;
  private final RunningJob.Work work;
  private final Consumer<Throwable> onFailure;
  private final List<SimulatedThread> joiners = new ArrayList<>();
  private @Nullable Thread carrier;
  private EventQueue.@Nullable Event resumption;
  private boolean interrupted;
  private boolean ended;

  /** Makes a thread. {@code onFailure} gets what the work throws while the process lives. */
  SimulatedThread(
      EventLoop loop,
      SimulatedProcess process,
      RunningJob.Work work,
      Consumer<Throwable> onFailure) {
    this.loop = loop;
    this.process = process;
    this.work = work;
    this.onFailure = onFailure;
  }

  SimulatedProcess process() {
    return process;
  }

  Thread carrier() {
    return Objects.requireNonNull(carrier);
  }

  boolean hasEnded() {
    return ended;
  }

  void start() {
    resumption = loop.scheduleResume(0, this);
  }

  /** Does the work on the calling thread. */
  void run() {
    carrier = Thread.currentThread();
    resumption = null;
    try {
      process.requireAlive();
      work.run();
    } catch (Throwable e) {
      // What a dead process throws while it unwinds has no effect.
      if (process.isRunning() && !loop.hasEnded()) {
        onFailure.accept(e);
      }
    }
    boolean unused = Thread.interrupted(); // The carrier's next work must not inherit an interrupt.
    ended = true;
    joiners.forEach(SimulatedThread::wake);
  }

  /** Suspends this thread, which must be the caller, until the time is over or it is woken. */
  void sleep(long nanos) throws InterruptedException {
    process.requireAlive();
    throwIfInterrupted();
    resumption = loop.scheduleResume(nanos, this);
    loop.suspend(this);
    resumption = null;
    process.requireAlive();
    throwIfInterrupted();
  }

  private void throwIfInterrupted() throws InterruptedException {
    // The code under test restores an interrupt on the carrier, so that flag counts too.
    if (Thread.interrupted() || interrupted) {
      interrupted = false;
      throw new InterruptedException("sleep interrupted");
    }
  }

  /**
   * Suspends this thread, which must be the caller, until {@code other} ends or the limit passes.
   */
  void join(SimulatedThread other, Duration limit) throws InterruptedException {
    if (other.ended) {
      return;
    }
    other.joiners.add(this);
    try {
      sleep(limit.toNanos());
    } finally {
      other.joiners.remove(this);
    }
  }

  void interrupt() {
    interrupted = true;
    wake();
  }

  /** Ends the current sleep, if any, at the current virtual time. */
  void wake() {
    if (resumption != null) {
      loop.cancel(resumption);
      resumption = loop.scheduleResume(0, this);
    }
  }
}
