package io.lodestone.migrate.simulation;

import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Carries the requests of processes to one {@link SimulatedEtcd}, with its delays and faults.
 * Confined to its simulation.
 */
final class ServerLink {
  private static final long FASTEST_NANOS = Duration.ofMillis(1).toNanos();
  private static final long SLOWEST_NANOS = Duration.ofMillis(20).toNanos();

  private final Simulation simulation;
  private final Runnable afterStall;
  private final Queue<Exchange<?>> waiting = new ArrayDeque<>();
  private boolean stopped;
  private boolean stalled;
  private long stallEnd;
  private long latencyNanos;
  private double lossProbability;

  ServerLink(Simulation simulation, Runnable afterStall) {
    this.simulation = simulation;
    this.afterStall = afterStall;
  }

  boolean isStopped() {
    return stopped;
  }

  boolean isStalled() {
    return stalled;
  }

  void latency(Duration roundTrip) {
    latencyNanos = roundTrip.toNanos();
  }

  void loseAnswers(double probability) {
    lossProbability = probability;
  }

  void stop() {
    stopped = true;
    stalled = false;
    waiting.forEach(Exchange::timeOut);
    waiting.clear();
  }

  void start() {
    stopped = false;
  }

  void stall(Duration duration) {
    long end = simulation.nanoTime() + duration.toNanos();
    if (stopped || (stalled && end <= stallEnd)) {
      return;
    }
    stalled = true;
    stallEnd = end;
    waiting.forEach(exchange -> exchange.postpone(end));
    simulation.after(duration, this::endStall);
  }

  private void endStall() {
    if (stalled && simulation.nanoTime() >= stallEnd) {
      stalled = false;
      while (!waiting.isEmpty()) {
        waiting.remove().execute(simulation.nanoTime());
      }
      afterStall.run();
    }
  }

  /** See {@link Exchange} for the parameters. */
  <T> Exchange<T> send(
      Supplier<Optional<T>> request, Duration timeout, Consumer<Exchange<T>> whenDecided) {
    long now = simulation.nanoTime();
    long oneWay =
        (simulation.random().nextLong(FASTEST_NANOS, SLOWEST_NANOS + 1) + latencyNanos) / 2;
    Exchange<T> exchange = new Exchange<>(request, now + timeout.toNanos(), oneWay, whenDecided);
    exchange.postpone(now + oneWay);
    simulation.after(Duration.ofNanos(oneWay), () -> arrive(exchange));
    return exchange;
  }

  private void arrive(Exchange<?> exchange) {
    if (stopped) {
      exchange.refuse(simulation.nanoTime());
      return;
    }
    if (lossProbability > 0 && simulation.random().nextDouble() < lossProbability) {
      exchange.timeOut();
      if (simulation.random().nextBoolean()) {
        return; // The request is lost, and not only its answer.
      }
    }
    if (stalled) {
      waiting.add(exchange);
      exchange.postpone(stallEnd);
    } else {
      exchange.execute(simulation.nanoTime());
    }
  }
}
