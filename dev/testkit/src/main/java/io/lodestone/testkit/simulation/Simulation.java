package io.lodestone.testkit.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A world of processes and events in virtual time. The seed decides everything that varies.
 *
 * <pre>{@code
 * try (Simulation simulation = new Simulation(seed)) {
 *   SimulatedProcess process = simulation.newProcess("worker");
 *   process.start(() -> process.sleep(Duration.ofHours(1)));
 *   simulation.after(Duration.ofMinutes(5), process::kill);
 *   simulation.runUntil(() -> !process.isRunning(), Duration.ofDays(1));
 * }
 * }</pre>
 *
 * <p>Confined to the driver, which is the thread that runs it, and to its own events and processes.
 */
public final class Simulation implements AutoCloseable {
  private static final Instant ORIGIN = Instant.parse("2030-01-01T00:00:00Z");
  private static final long SHORT_SLEEP_NANOS = Duration.ofMillis(500).toNanos();

  private final SplittableRandom random;
  private final SplittableRandom sleepRandom;
  private final EventLoop loop;
  private final List<SimulatedProcess> processes = new ArrayList<>();
  private final List<TraceLine> trace = new ArrayList<>();
  private final Set<String> excuses = new HashSet<>();
  private int oversleepFactor = 1;

  private record TraceLine(long nanos, String text) {
    String stamped() {
      return String.format(Locale.ROOT, "%11.6f %s", nanos / 1e9, text);
    }
  }

  public Simulation(long seed) {
    random = new SplittableRandom(seed);
    sleepRandom = random.split();
    loop = new EventLoop(random.split());
  }

  /** The scenario's source of choices. The simulation itself draws nothing from it. */
  public RandomGenerator random() {
    return random;
  }

  /** The virtual time since the simulation began. */
  public long nanoTime() {
    return loop.nanoTime();
  }

  /** The virtual time of day. Every simulation begins at the same instant. */
  public Instant now() {
    return ORIGIN.plusNanos(nanoTime());
  }

  /** Schedules an event, which must not sleep. The seed orders events that are due together. */
  public void after(Duration delay, Runnable event) {
    loop.schedule(EventLoop.nanos(delay), event);
  }

  /** Runs all events that are due within {@code duration}. Fails like {@link #runUntil}. */
  public void runFor(Duration duration) {
    runUntil(() -> false, duration);
  }

  /**
   * Runs until {@code condition} holds, which is tested first and after every event. Throws what a
   * check, an event or a repeated task has thrown, also at every later call.
   *
   * @return false if {@code limit} has passed and the condition does not hold
   */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    return loop.run(condition, EventLoop.nanos(limit));
  }

  /**
   * Adds a check that runs after every event and at every step of a process. If it throws, the run
   * ends. The code under test never sees that throwable: it unwinds as if it were killed.
   */
  public void afterEachStep(Runnable check) {
    loop.addCheck(check);
  }

  /** Adds a line to the trace. */
  public void trace(String line) {
    trace.add(new TraceLine(nanoTime(), line));
  }

  /** Records that an invariant does not hold for an accepted reason, as "invariant: reason". */
  public void excuse(String excuse) {
    excuses.add(excuse);
  }

  /** Returns the excuses so far, for {@link Excuses}. */
  public Set<String> excuses() {
    return Set.copyOf(excuses);
  }

  /** Returns the lines so far, each after its virtual time in seconds. */
  public List<String> trace() {
    return trace.stream().map(TraceLine::stamped).toList();
  }

  /** Returns a process that counts as running from now on, until it exits or is killed. */
  public SimulatedProcess newProcess(String name) {
    SimulatedProcess process = new SimulatedProcess(this, loop, name);
    processes.add(process);
    return process;
  }

  /**
   * Imitates a slow machine. From now on, the processes' sleeps and repeat delays of at most 500 ms
   * last between 1 and {@code factor} times as long.
   */
  public void oversleep(int factor) {
    if (factor < 1) {
      throw new IllegalArgumentException("the factor must be at least 1, but is " + factor);
    }
    oversleepFactor = factor;
  }

  /** Draws how long a sleep that asks for {@code duration} lasts. */
  long sleepNanos(Duration duration) {
    long nanos = EventLoop.nanos(duration);
    return oversleepFactor == 1 || nanos > SHORT_SLEEP_NANOS
        ? nanos
        : sleepRandom.nextLong(nanos, nanos * oversleepFactor + 1);
  }

  /** Kills all processes, and waits until their threads have unwound and returned to the pool. */
  @Override
  public void close() {
    loop.requireDriver();
    List.copyOf(processes).forEach(SimulatedProcess::kill);
    loop.close();
  }
}
