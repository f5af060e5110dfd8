package io.lodestone.testkit.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the events, checks and threads of a simulation. It has no thread of its own: a thread that
 * suspends runs the following events itself, and passes the {@link Baton} only if another thread
 * must resume. Confined to the holder of the baton.
 */
final class EventLoop {
  private final EventQueue queue;
  private final Baton baton = new Baton();
  private final List<Runnable> checks = new ArrayList<>();
  private final Set<SimulatedThread> begunThreads = new LinkedHashSet<>();
  private Thread driver = Thread.currentThread();
  private BooleanSupplier condition = () -> true;
  private long limitNanos;
  private boolean running;
  private boolean checking;
  private boolean closed;
  private @Nullable Throwable failure;

  /** The thread whose own code runs; null in the driver and in events. */
  private @Nullable SimulatedThread current;

  /** The process whose event runs. */
  private @Nullable SimulatedProcess eventOwner;

  EventLoop(RandomGenerator ties) {
    queue = new EventQueue(ties);
  }

  /** Converts a delay. A negative one counts as zero, as in the JDK's executors. */
  static long nanos(Duration delay) {
    return Math.max(0, TimeUnit.NANOSECONDS.convert(delay));
  }

  long nanoTime() {
    return queue.nanoTime();
  }

  void schedule(long delayNanos, Runnable event) {
    queue.add(delayNanos, event);
  }

  /** Schedules an event that is dropped if {@code owner} has died. */
  void schedule(long delayNanos, SimulatedProcess owner, Runnable event) {
    queue.add(delayNanos, () -> runAs(owner, event));
  }

  private void runAs(SimulatedProcess owner, Runnable event) {
    if (!owner.isRunning()) {
      return;
    }
    eventOwner = owner;
    try {
      event.run();
    } catch (RuntimeException | Error e) {
      if (owner.isRunning()) { // What a dead process throws while it unwinds has no effect.
        fail(e);
      }
    } finally {
      eventOwner = null;
    }
  }

  EventQueue.Event scheduleResume(long delayNanos, SimulatedThread thread) {
    return queue.add(delayNanos, () -> current = thread);
  }

  void cancel(EventQueue.Event event) {
    queue.remove(event);
  }

  /** The simulated thread that calls this; empty in the driver, in events and in checks. */
  Optional<SimulatedThread> currentThread() {
    return checking ? Optional.empty() : Optional.ofNullable(current);
  }

  /** Returns whether the caller is a thread or an event of {@code process}. */
  boolean isInside(SimulatedProcess process) {
    return !checking && process.equals(current == null ? eventOwner : current.process());
  }

  boolean isInDriver() {
    return !running && !checking;
  }

  void requireDriver() {
    if (!isInDriver()) {
      throw new IllegalStateException(
          "events, checks and processes cannot run or close a simulation");
    }
  }

  void addCheck(Runnable check) {
    checks.add(check);
  }

  /** Runs the checks, unless the caller is one of them. */
  void check() {
    if (checking || hasEnded()) {
      return;
    }
    checking = true;
    boolean interrupted = Thread.interrupted(); // It is meant for the process, not for the checks.
    try {
      for (int i = 0; i < checks.size(); i++) { // by index, since a check may add another
        checks.get(i).run();
      }
    } catch (Throwable e) {
      fail(e);
    } finally {
      checking = false;
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Ends the run. The driver gets the first failure. */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  boolean hasEnded() {
    return closed || failure != null;
  }

  void throwFailure() {
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }

  boolean run(BooleanSupplier until, long durationNanos) {
    requireDriver();
    if (closed) {
      throw new IllegalStateException("the simulation is closed");
    }
    driver = Thread.currentThread();
    condition = until;
    limitNanos = queue.timeAfter(durationNanos);
    running = true;
    SimulatedThread next = dispatch();
    if (next != null) {
      passTo(next);
      baton.await();
    }
    running = false;
    throwFailure();
    return until.getAsBoolean();
  }

  /** Lets the others run, and returns when {@code self} is resumed. */
  void suspend(SimulatedThread self) {
    SimulatedThread next = dispatchAfterThread();
    if (!self.equals(next)) {
      passTo(next);
      baton.await();
    }
  }

  private @Nullable SimulatedThread dispatchAfterThread() {
    current = null;
    check();
    return dispatch();
  }

  /** Runs events until a thread must resume, and returns it. Returns null when the run is over. */
  private @Nullable SimulatedThread dispatch() {
    try {
      while (!hasEnded() && !condition.getAsBoolean() && runNextEvent()) {
        if (current != null) {
          return current;
        }
        check();
      }
    } catch (Throwable e) {
      fail(e);
    }
    return null;
  }

  private boolean runNextEvent() {
    try {
      return queue.runNext(limitNanos);
    } catch (ProcessKilled e) {
      return true; // The event took a step for a process that has died, and so it ends there.
    }
  }

  /** Passes the baton to {@code next}, or to the driver if that is null. */
  private void passTo(@Nullable SimulatedThread next) {
    if (next == null) {
      baton.passTo(driver);
    } else if (begunThreads.contains(next)) {
      baton.passTo(next.carrier());
    } else {
      baton.passToPool(() -> carry(next));
    }
  }

  /** Runs {@code first} on the calling thread, and then any new threads that follow directly. */
  private void carry(SimulatedThread first) {
    SimulatedThread next = first;
    do {
      begunThreads.add(next);
      next.run();
      begunThreads.remove(next);
      next = dispatchAfterThread();
    } while (next != null && !begunThreads.contains(next));
    passTo(next);
  }

  /** Resumes each suspended thread, so that it unwinds. */
  void close() {
    closed = true;
    driver = Thread.currentThread();
    running = true;
    for (SimulatedThread thread : List.copyOf(begunThreads)) {
      current = thread;
      passTo(thread);
      baton.await();
    }
    running = false;
  }
}
