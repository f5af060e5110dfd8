package io.lodestone.backup.status;

import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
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

  /** Audits, compactions, and looks for requests. */
  private static final double WRITES_PER_SECOND = 0.13;

  private static final double READS_PER_SECOND = 0.6;

  /** The audit and compaction each read an entry once. */
  private static final double READS_PER_ENTRY = 2;

  /** Goes by the entries since the base before the newest. Empty in the log's first minute. */
  static Optional<RequestEstimate> of(LineageDescription stored, boolean upgraded) {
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
    // Each entry is checked for fencing: by a HEAD after the upgrade, and by a LIST before it.
    double writes = entriesPerSecond * (upgraded ? 1 : 2);
    double reads = entriesPerSecond * (READS_PER_ENTRY + (upgraded ? 1 : 0));
    double heartbeats = upgraded ? Math.max(1 / 60.0, 1 / 12.0 - entriesPerSecond) : 1 / 5.0;
    return Optional.of(
        new RequestEstimate(
            Math.round(MONTH_SECONDS * (WRITES_PER_SECOND + heartbeats + writes)),
            Math.round(MONTH_SECONDS * (READS_PER_SECOND + heartbeats + reads))));
  }
}
