package io.lodestone.testkit.simulation;

import io.lodestone.concurrent.RunningJob;
import io.lodestone.concurrent.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A process of a {@link Simulation}, and the scheduler of the code in it. Once it has exited or was
 * killed, each of its sleeps, steps and disk operations throws an {@link Error}. So its threads
 * unwind, and their {@code finally} blocks have no outside effect. Confined to its simulation.
 */
public final class SimulatedProcess implements Scheduler {
  private final Simulation simulation;
  private final EventLoop loop;
  private final String name;
  private final List<SimulatedThread> threads = new ArrayList<>();
  private final List<Runnable> releases = new ArrayList<>();
  private State state = State.RUNNING;
  private boolean started;
  private Optional<Throwable> failure = Optional.empty();

  /** Zero if no kill is planned. */
  private int stepsUntilKill;

  private enum State {
    RUNNING,
    EXITED,
    KILLED
  }

  SimulatedProcess(Simulation simulation, EventLoop loop, String name) {
    this.simulation = simulation;
    this.loop = loop;
    this.name = name;
  }

  /** Schedules the main thread. The process exits when {@code work} returns or throws. */
  public void start(RunningJob.Work work) {
    if (started) {
      throw new IllegalStateException(name + " was already started");
    }
    started = true;
    RunningJob.Work main =
        () -> {
          work.run();
          end(State.EXITED);
        };
    startThread(new SimulatedThread(loop, this, main, this::exitWith));
  }

  private void startThread(SimulatedThread thread) {
    threads.removeIf(SimulatedThread::hasEnded);
    threads.add(thread);
    thread.start();
  }

  private void exitWith(Throwable cause) {
    failure = Optional.of(cause);
    end(State.EXITED);
  }

  @Override
  public long nanoTime() {
    return simulation.nanoTime();
  }

  @Override
  public Instant now() {
    return simulation.now();
  }

  /**
   * Sleeps in virtual time. If the caller is not a thread of this process, the simulation fails.
   */
  @Override
  public void sleep(Duration duration) throws InterruptedException {
    requireAlive();
    Optional<SimulatedThread> caller = loop.currentThread();
    if (caller.isEmpty() || !loop.isInside(this)) {
      IllegalStateException misuse =
          new IllegalStateException("only a thread of " + name + " may sleep on its scheduler");
      loop.fail(misuse);
      throw misuse;
    }
    caller.get().sleep(simulation.sleepNanos(duration));
  }

  /** Repeats {@code task} as events. If it throws, the simulation fails. */
  @Override
  public Repetition repeat(String taskName, Duration delay, Runnable task) {
    requireAlive();
    InlineRepetition repetition = new InlineRepetition(this, delay, task);
    repetition.start();
    return repetition;
  }

  /** Repeats {@code task} on a new thread. An unchecked throwable from it fails the simulation. */
  @Override
  public Repetition repeatBlocking(String taskName, Duration delay, BlockingTask task) {
    requireAlive();
    BlockingRepetition repetition = new BlockingRepetition(loop, this, delay, task);
    startThread(repetition.thread());
    return repetition;
  }

  /** Schedules an event that is dropped if this process has died by then. */
  public void after(Duration delay, Runnable event) {
    loop.schedule(EventLoop.nanos(delay), this, event);
  }

  /** Like {@link #after}, with a delay that {@link Simulation#oversleep} may lengthen. */
  void afterSleep(Duration delay, Runnable event) {
    loop.schedule(simulation.sleepNanos(delay), this, event);
  }

  /**
   * Marks that an action with an outside effect comes next. Runs the checks, and kills the process
   * before that action if {@link #killAtStep} has chosen it.
   */
  public void step() {
    requireAlive();
    loop.check();
    if (stepsUntilKill > 0 && --stepsUntilKill == 0) {
      end(State.KILLED);
    }
    requireAlive();
  }

  /** Plans a kill, in place of any earlier plan. The next step is number 1. */
  public void killAtStep(int stepsFromNow) {
    if (stepsFromNow < 1) {
      throw new IllegalArgumentException("the next step is number 1, not " + stepsFromNow);
    }
    stepsUntilKill = stepsFromNow;
  }

  /**
   * Kills the process like SIGKILL, and releases its files and locks at once. Does not return if
   * the caller is a thread or an event of this process.
   */
  public void kill() {
    end(State.KILLED);
    if (loop.isInside(this)) {
      throw new ProcessKilled(name);
    }
  }

  private void end(State end) {
    if (isRunning()) {
      state = end;
      releases.forEach(Runnable::run);
      threads.forEach(SimulatedThread::wake);
    }
  }

  /** Returns true from the creation of the process until it exits or is killed. */
  public boolean isRunning() {
    return state == State.RUNNING;
  }

  public boolean wasKilled() {
    return state == State.KILLED;
  }

  /** What the main thread's work threw. A kill is no failure. */
  public Optional<Throwable> failure() {
    return failure;
  }

  /** Has {@code release} run when the process exits or is killed. */
  void atEnd(Runnable release) {
    releases.add(release);
  }

  /** Unwinds the caller if this process has died or the simulation has ended. */
  void requireAlive() {
    if (!isRunning() || loop.hasEnded()) {
      if (loop.isInDriver()) {
        loop.throwFailure();
      }
      throw new ProcessKilled(name);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
