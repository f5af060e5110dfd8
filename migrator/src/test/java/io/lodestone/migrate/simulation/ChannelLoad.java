package io.lodestone.migrate.simulation;

import java.util.ArrayList;
import java.util.List;

/** Counts the requests of all lease channels to one cluster. Confined to its simulation. */
final class ChannelLoad {
  private final List<SimulatedLeaseChannel> channels = new ArrayList<>();
  private int mostInFlight;
  private long total;
  private int checkpoints;

  void add(SimulatedLeaseChannel channel) {
    channels.removeIf(earlier -> !earlier.isOpen());
    channels.add(channel);
  }

  void recordRequest() {
    int inFlight = 0;
    for (SimulatedLeaseChannel channel : channels) {
      inFlight += channel.isOpen() ? channel.inFlight() : 0;
    }
    mostInFlight = Math.max(mostInFlight, inFlight);
    total++;
  }

  int mostInFlight() {
    return mostInFlight;
  }

  long total() {
    return total;
  }

  void recordCheckpoint() {
    checkpoints++;
  }

  int checkpoints() {
    return checkpoints;
  }
}
