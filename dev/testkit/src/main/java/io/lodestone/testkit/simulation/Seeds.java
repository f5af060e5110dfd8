package io.lodestone.testkit.simulation;

import io.lodestone.concurrent.Threads;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs a scenario with many seeds, on one thread for each core. The runs of a scenario must share
 * no unguarded state. Stateless.
 */
public final class Seeds {
  private static final int TRACE_LINES = 40;

  private Seeds() {}

  private record Failure(long seed, Throwable cause, List<String> lastLines) {}

  /** Runs all {@code count} seeds, and throws an AssertionError about the lowest one that fails. */
  public static void run(long first, int count, Consumer<Simulation> scenario) {
    Search search = new Search(first, count, scenario);
    onAllCores(() -> search.runWhile(() -> true));
    Optional<Failure> lowest = search.lowest();
    if (lowest.isPresent()) {
      Failure failure = lowest.get();
      throw new AssertionError(
          String.format(
              Locale.ROOT,
              "seed %d failed (%d of %d seeds failed): %s%nend of its trace:%n%s",
              failure.seed(),
              search.failures(),
              count,
              failure.cause(),
              String.join(System.lineSeparator(), failure.lastLines())),
          failure.cause());
    }
  }

  /** Returns the lowest seed that fails. Begins no further seed once one has failed. */
  public static OptionalLong firstFailing(long first, int count, Consumer<Simulation> scenario) {
    Search search = new Search(first, count, scenario);
    onAllCores(() -> search.runWhile(() -> search.failures() == 0));
    return search.lowest().stream().mapToLong(Failure::seed).findFirst();
  }

  private static void onAllCores(Runnable task) {
    Executor newThread = work -> Threads.daemon("seeds", work).start();
    CompletableFuture<?>[] workers =
        new CompletableFuture<?>[Runtime.getRuntime().availableProcessors()];
    Arrays.setAll(workers, core -> CompletableFuture.runAsync(task, newThread));
    CompletableFuture.allOf(workers).join();
  }

  /** Hands out seeds in rising order, and keeps the lowest failure. Thread-safe. */
  private static final class Search {
    private final long first;
    private final int count;
    private final Consumer<Simulation> scenario;
    private final AtomicLong taken = new AtomicLong();
    private Optional<Failure> lowest = Optional.empty();
    private int failures;

    Search(long first, int count, Consumer<Simulation> scenario) {
      this.first = first;
      this.count = count;
      this.scenario = scenario;
    }

    void runWhile(BooleanSupplier wanted) {
      while (wanted.getAsBoolean()) {
        long index = taken.getAndIncrement();
        if (index >= count) {
          return;
        }
        runSeed(first + index);
      }
    }

    private void runSeed(long seed) {
      try (Simulation simulation = new Simulation(seed)) {
        try {
          scenario.accept(simulation);
        } catch (RuntimeException | Error e) {
          addFailure(seed, e, simulation);
        }
      }
    }

    private synchronized void addFailure(long seed, Throwable cause, Simulation simulation) {
      failures++;
      if (lowest.isEmpty() || seed < lowest.get().seed()) {
        List<String> trace = simulation.trace();
        int from = Math.max(0, trace.size() - TRACE_LINES);
        lowest = Optional.of(new Failure(seed, cause, trace.subList(from, trace.size())));
      }
    }

    synchronized Optional<Failure> lowest() {
      return lowest;
    }

    synchronized int failures() {
      return failures;
    }
  }
}
