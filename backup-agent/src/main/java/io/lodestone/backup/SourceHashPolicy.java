package io.lodestone.backup;

import io.lodestone.client.ClusterSurvey;
import java.time.Duration;
import java.util.Optional;

/**
 * The rules for asking the source cluster for its HashKV of a stored revision. A member of etcd
 * answers neither writes nor linearizable reads while it computes this hash, and a larger database
 * takes longer. Immutable.
 *
 * @param interval the time between two requests, in addition to one request after each base (full
 *     snapshot); empty for no requests at all
 * @param maxBytes the limit for a member's database, in bytes in use; members with a larger one are
 *     not asked, and their keys are scanned instead
 */
public record SourceHashPolicy(Optional<Duration> interval, long maxBytes) {
  /** Allows 16 MiB, which an idle machine hashes in about 30 ms. */
  public static final SourceHashPolicy DEFAULT =
      new SourceHashPolicy(Optional.of(Duration.ofHours(1)), 16L << 20);

  /** The same policy with another interval; empty for no requests. */
  public SourceHashPolicy every(Optional<Duration> newInterval) {
    return new SourceHashPolicy(newInterval, maxBytes);
  }

  /** The same policy with another limit for a member's database. */
  public SourceHashPolicy upTo(long newMaxBytes) {
    return new SourceHashPolicy(interval, newMaxBytes);
  }

  /** Whether all reachable voters are small enough for HashKV. */
  boolean allowsHashing(ClusterSurvey survey) {
    return largestBytes(survey) <= maxBytes;
  }

  /**
   * How long a scan may take, with its retries: 15 minutes, and 2 s for each MiB. Empty if the
   * members need no scan, or too few of them have a leader.
   */
  Optional<Duration> scanTimeLimit(ClusterSurvey survey) {
    return interval.isEmpty() || allowsHashing(survey) || survey.withLeader().size() < 2
        ? Optional.empty()
        : Optional.of(Duration.ofMinutes(15).plusSeconds(2 * (largestBytes(survey) >> 20)));
  }

  private static long largestBytes(ClusterSurvey survey) {
    return survey.reachable().stream()
        .mapToLong(one -> one.status().getDbSizeInUse())
        .max()
        .orElse(0);
  }
}
