package io.lodestone.proxy.traffic;

import io.lodestone.api.proxypb.TrafficRow;

/** The counters of one client, method or prefix, or of a combination of them. */
final class TrafficCounters {
  final String name;
  long requests;
  long refused;
  long receivedBytes;
  long sentBytes;
  long watchers;
  long leases;

  /** The requests at the last sweep. */
  private long sweptRequests = -1;

  TrafficCounters(String name) {
    this.name = name;
  }

  /** Whether nothing has used it since the last call. */
  boolean sweep() {
    boolean idle = requests == sweptRequests && watchers == 0 && leases == 0;
    sweptRequests = requests;
    return idle;
  }

  TrafficRow toRow() {
    return TrafficRow.newBuilder()
        .setName(name)
        .setRequests(requests)
        .setRefused(refused)
        .setReceivedBytes(receivedBytes)
        .setSentBytes(sentBytes)
        .setWatchers(watchers)
        .setLeases(leases)
        .build();
  }
}
