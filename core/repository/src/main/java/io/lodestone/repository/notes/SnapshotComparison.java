package io.lodestone.repository.notes;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of comparing a snapshot of the cluster with the base before it and the log after that
 * base. It names no key, since it is stored in the clear. Immutable.
 *
 * @param baseSeq the entry with the snapshot
 * @param firstRevision the oldest revision that the earlier base can restore
 * @param revision the end of the log before the snapshot; both were compared up to it
 * @param stateAt when that revision was the cluster's newest
 * @param at when the comparison ended
 * @param difference the first one; empty if they agree
 */
public record SnapshotComparison(
    long baseSeq,
    long firstRevision,
    long revision,
    Instant stateAt,
    Instant at,
    Optional<String> difference) {
  public SnapshotComparison {
    Objects.requireNonNull(stateAt);
    Objects.requireNonNull(at);
  }
}
