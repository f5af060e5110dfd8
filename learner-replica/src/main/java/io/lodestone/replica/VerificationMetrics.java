package io.lodestone.replica;

import io.lodestone.compare.ReplicaProof;
import io.lodestone.server.ReplicaServer;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;

/** Provides the results of {@link PeriodicVerification} as metrics. Thread-safe. */
final class VerificationMetrics {
  private final Clock clock;
  private volatile long provedRevision;
  private volatile Instant provedAt = Instant.EPOCH;
  private volatile long differences;

  VerificationMetrics(Clock clock) {
    this.clock = clock;
  }

  void proved(long revision) {
    provedAt = clock.instant();
    provedRevision = revision;
  }

  /** Called by one thread at a time. */
  @SuppressWarnings("NonAtomicVolatileUpdate")
  void differed() {
    differences++;
  }

  long provedRevision() {
    return provedRevision;
  }

  long differences() {
    return differences;
  }

  /** The last proved revision and its time, as text for {@link ReplicaProof}. */
  private Optional<String> proof() {
    long revision = provedRevision;
    return revision == 0
        ? Optional.empty()
        : Optional.of(new ReplicaProof(revision, provedAt).toText());
  }

  void describe(ReplicaServer server) {
    server.statusFact(ReplicaProof.NAME, this::proof);
    server.gauge(
        "lodestone_replica_proved_revision",
        "The last revision at which the copy was compared with its source and was equal.",
        () -> provedRevision);
    server.gauge(
        "lodestone_replica_proved_timestamp_seconds",
        "When that was.",
        () -> provedAt.toEpochMilli() / 1000.0);
    server.counter(
        "lodestone_replica_differences_total",
        "Comparisons in which the copy was not what its source is.",
        () -> differences);
  }
}
