package io.lodestone.server.metrics;

import io.lodestone.ports.metrics.Buckets;
import io.lodestone.ports.metrics.MetricList;
import io.lodestone.raft.SnapshotTransferListener;
import io.prometheus.metrics.core.datapoints.Timer;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts and times a member's communication with the other members. The counts continue as long as
 * the member runs, even when its services restart because it installs a snapshot of the leader's
 * state. Thread-safe.
 */
public final class MemberMetrics {
  private static final double[] PASSAGE_SECONDS = Buckets.doubling(0.1, 10);

  private final MetricList metrics = new MetricList();
  private final Histogram roundTrips =
      metrics.histograms(
          "etcd_network_peer_round_trip_time_seconds",
          "To another member and back.",
          Buckets.doubling(0.0001, 16),
          "To");
  private final Way sending = new Way("send", "sent to a member", "To");
  private final Way receiving = new Way("receive", "received from a member", "From");
  private final LongAdder installing = new LongAdder();
  private final LongAdder promoted = new LongAdder();
  private final Counter notPromoted =
      metrics.bareCounters(
          "etcd_server_learner_promote_failures", "Refused promotions of learners.", "Reason");

  public MemberMetrics() {
    metrics.bareCounter(
        "etcd_server_learner_promote_successes", "Promotions of learners.", promoted::sum);
    metrics.gauge(
        "etcd_server_snapshot_apply_in_progress_total",
        "1 while the leader's state is taken over.",
        installing::sum);
  }

  /** Snapshots in one direction. */
  private final class Way {
    private final Counter successes;
    private final Counter failures;
    private final Gauge inflight;
    private final Histogram seconds;

    Way(String verb, String what, String label) {
      String name = "etcd_network_snapshot_" + verb;
      successes = metrics.bareCounters(name + "_success", "States " + what + ".", label);
      failures = metrics.bareCounters(name + "_failures", "Not whole.", label);
      inflight = metrics.gauges(name + "_inflights_total", "On their way.", label);
      seconds =
          metrics.histograms(
              name + "_total_duration_seconds", "How long they took.", PASSAGE_SECONDS, label);
    }

    SnapshotTransferListener begins(long id) {
      String member = Long.toHexString(id);
      inflight.labelValues(member).inc();
      Timer timer = seconds.labelValues(member).startTimer();
      return complete -> {
        inflight.labelValues(member).dec();
        (complete ? successes : failures).labelValues(member).inc();
        if (complete) {
          timer.observeDuration();
        }
      };
    }
  }

  /** Records how long another member took to respond. */
  public void roundTrip(long id, Duration time) {
    roundTrips.labelValues(Long.toHexString(id)).observe(time.toNanos() / 1e9);
  }

  /** Counts the sending of this member's state to member {@code id}, which begins now. */
  public SnapshotTransferListener sending(long id) {
    return sending.begins(id);
  }

  /** Counts the receiving of the state of member {@code id}, which begins now. */
  public SnapshotTransferListener receiving(long id) {
    return receiving.begins(id);
  }

  /** Counts the installation of a received state, which begins now. */
  public SnapshotTransferListener installing() {
    installing.increment();
    return complete -> installing.decrement();
  }

  /** Counts a learner that this member, as leader, has made a voter. */
  public void promoted() {
    promoted.increment();
  }

  /** Counts a refused promotion of a learner. {@code reason} is one of etcd's few reasons. */
  public void notPromoted(String reason) {
    notPromoted.labelValues(reason).inc();
  }

  String print() {
    return metrics.print();
  }
}
