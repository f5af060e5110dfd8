package io.lodestone.bench.store;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Loads put on both sides in turns.
 *
 * @param divisor of the times
 */
record Match<S extends Match.Side>(S ours, S theirs, int divisor) {
  static final int ROUNDS = 3;

  /** One server, or several that are one cluster. */
  interface Side {
    /** For so many clients. */
    List<ManagedChannel> connections(int clients);

    /** Its processes. */
    List<Long> pids();
  }

  Rivals play(
      String what, MethodDescriptor<byte[], byte[]> method, int clients, Supplier<byte[]> load)
      throws InterruptedException {
    return play(what, side -> new ClosedLoop(side.connections(clients), method, clients, load));
  }

  Rivals play(String what, Function<S, Load> loads) throws InterruptedException {
    List<Rate> first = new ArrayList<>();
    List<Rate> second = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      first.add(run(ours, loads.apply(ours)));
      second.add(run(theirs, loads.apply(theirs)));
    }
    return new Rivals(what, first, second, 1);
  }

  private Rate run(Side side, Load load) throws InterruptedException {
    ResourceMeter meter = ResourceMeter.start(side.pids());
    return load.run(warm(), window()).with(meter.usage(load.calls()));
  }

  Duration warm() {
    return Duration.ofMillis(3_000 / divisor);
  }

  Duration window() {
    return Duration.ofMillis(6_000 / divisor);
  }
}
