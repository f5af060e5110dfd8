package io.lodestone.migrate.plan;

import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import java.util.Arrays;
import java.util.List;

/**
 * Predicts how long writers wait at a cutover, from the time that the source takes to commit an
 * entry now. It assumes that the destination is as fast, and leaves the cutover command out. The
 * constants are fitted to {@code dev/bench/run migrate}. Stateless.
 */
public final class WaitEstimate {
  private static final int SAMPLES = 9;
  private static final double FIXED_MILLIS = 30;
  private static final double COMMITS_BY_API = 6;
  private static final double COMMITS_BY_LOG = 3;
  private static final double HASH_MILLIS_PER_MIB = 0.7;
  private static final double START_MILLIS = 1000;
  private static final double START_MILLIS_PER_MIB = 2;

  private static final double FASTEST_REPLAY = 800;
  private static final double REVISIONS_PER_ROUND_TRIP = 4;
  private static final double ROUND_TRIPS = 10;

  private WaitEstimate() {}

  static long millis(
      EtcdConnection source, MigrationOptions options, long databaseBytes, double roundTripMillis) {
    double mib = databaseBytes / (double) (1 << 20);
    double commits =
        options.settings().method() == MigrationMethod.BY_LOG ? COMMITS_BY_LOG : COMMITS_BY_API;
    double millis =
        FIXED_MILLIS + Math.max(commits * commitMillis(source), ROUND_TRIPS * roundTripMillis);
    if (options.settings().lateSeed()) {
      millis += START_MILLIS + START_MILLIS_PER_MIB * mib;
    } else if (options.settings().hashTiming().isInFence(databaseBytes)) {
      millis += HASH_MILLIS_PER_MIB * mib;
    }
    return Math.round(millis / 10) * 10;
  }

  /**
   * The median time of a request for the alarms, which goes through the log and changes nothing.
   */
  private static double commitMillis(EtcdConnection source) {
    long[] nanos = new long[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      long begun = System.nanoTime();
      List<AlarmMember> unused = source.alarms();
      nanos[i] = System.nanoTime() - begun;
    }
    Arrays.sort(nanos);
    return nanos[SAMPLES / 2] / 1e6;
  }

  /** About how many revisions a second the API replays over this distance. */
  static double replayRate(double roundTripMillis) {
    return Math.min(FASTEST_REPLAY, REVISIONS_PER_ROUND_TRIP * 1000 / Math.max(1, roundTripMillis));
  }

  /** Predicts how long writers wait for an exact rollback of so many revisions. */
  public static long rollbackMillis(long backlog, double roundTripMillis) {
    return Math.round(
        FIXED_MILLIS
            + ROUND_TRIPS * roundTripMillis
            + 1000.0 * Math.max(0, backlog) / replayRate(roundTripMillis));
  }
}
