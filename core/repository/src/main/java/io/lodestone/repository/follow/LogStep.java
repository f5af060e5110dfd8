package io.lodestone.repository.follow;

import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The smallest piece of a backup log at which a copy can stop. Immutable.
 *
 * @param items rows first, then side state; without the {@code Complete}
 * @param revision the revision that the rows belong to; without rows, the one that the copy has. Of
 *     a gap, that of the base after it
 * @param at a time at which the cluster had reached that revision; the epoch for a part
 */
@NullMarked
public record LogStep(Kind kind, List<StreamItem> items, long revision, Instant at) {
  /** What a copy has to do with a step. */
  public enum Kind {
    /** Some rows of a revision that is too large for one step. They must not be visible yet. */
    PART,
    /** Completes a revision, or changes only leases, the compact revision or the time. */
    REVISION,
    /** The same at the end of a base: its leases, users and roles replace all earlier ones. */
    BASE_END,
    /** The log lacks revisions before the next base, so the copy has to be loaded again. */
    GAP
  }

  public LogStep {
    items = List.copyOf(items);
  }

  /** The size of the rows' values. */
  public long sizeBytes() {
    return items.stream()
        .mapToLong(item -> item instanceof RevisionRecord row ? row.value().size() : 0)
        .sum();
  }
}
