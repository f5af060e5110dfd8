package io.lodestone.backup.status;

import io.lodestone.repository.RepositoryDescription.BaseDescription;
import io.lodestone.repository.RepositoryDescription.LineageDescription;
import java.time.Duration;
import java.util.Optional;

/**
 * The requests that an agent sends to a bucket in 30 days, without bases and ballots. Immutable.
 *
 * @param writes PUT and LIST requests, which cost the same
 * @param reads GET and HEAD requests
 */
public record RequestEstimate(long writes, long reads) {
  private static final double MONTH_SECONDS = 30 * 86_400;
  private static final Duration SHORTEST = Duration.ofMinutes(1);

  /** An entry is stored and checked for fencing once. The audit and compaction read it. */
  private static final double WRITES_PER_ENTRY = 2;

  private static final double READS_PER_ENTRY = 4;

  /** Heartbeats, audits, compactions, and looks for the base and for requests. */
  private static final double WRITES_PER_SECOND = 0.45;

  private static final double READS_PER_SECOND = 1.1;

  /** Goes by the entries since the base before the newest. Empty in the log's first minute. */
  static Optional<RequestEstimate> of(LineageDescription stored) {
    if (stored.bases().isEmpty() || stored.ranges().isEmpty()) {
      return Optional.empty();
    }
    BaseDescription since = stored.bases().get(Math.max(0, stored.bases().size() - 2));
    Duration time =
        Duration.between(since.capturedAt(), stored.ranges().get(stored.ranges().size() - 1).to());
    if (time.compareTo(SHORTEST) < 0) {
      return Optional.empty();
    }
    double entriesPerSecond = (double) (stored.lastSeq() - since.seq()) / time.toSeconds();
    return Optional.of(
        new RequestEstimate(
            Math.round(MONTH_SECONDS * (WRITES_PER_SECOND + WRITES_PER_ENTRY * entriesPerSecond)),
            Math.round(MONTH_SECONDS * (READS_PER_SECOND + READS_PER_ENTRY * entriesPerSecond))));
  }
}
