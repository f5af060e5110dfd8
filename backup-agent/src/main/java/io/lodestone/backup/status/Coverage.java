package io.lodestone.backup.status;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * What can be restored of one lineage, and what is missing in between. Immutable.
 *
 * @param ranges the unbroken runs of revisions, ascending
 * @param gaps one between each two ranges, unless a restore has skipped those revisions
 */
public record Coverage(Lineage lineage, List<Range> ranges, List<Gap> gaps, long storedBytes) {
  /** Why revisions are missing. */
  public enum Cause {
    /** The cluster compacted them while no agent ran. */
    NOT_CAPTURED,
    DAMAGED,
    EXPIRED
  }

  /** The revisions [firstRevision, lastRevision] cannot be restored. */
  public record Gap(
      Cause cause, long firstRevision, long lastRevision, Instant after, Instant before) {}

  public Coverage {
    ranges = List.copyOf(ranges);
    gaps = List.copyOf(gaps);
  }

  /**
   * Finds the gaps of a lineage.
   *
   * @param ranges those of the lineage that need no damaged object
   */
  static Coverage of(LineageDescription stored, List<Range> ranges) {
    List<Gap> gaps = new ArrayList<>();
    for (int i = 1; i < ranges.size(); i++) {
      long first = ranges.get(i - 1).lastRevision() + 1;
      long last = ranges.get(i).firstRevision() - 1;
      if (stored.skipped().stream()
          .anyMatch(one -> one.firstRevision() == first && one.lastRevision() == last)) {
        continue;
      }
      gaps.add(
          new Gap(
              cause(stored, first, last),
              first,
              last,
              ranges.get(i - 1).to(),
              ranges.get(i).from()));
    }
    return new Coverage(stored.lineage(), ranges, gaps, stored.storedBytes());
  }

  private static Cause cause(LineageDescription stored, long first, long last) {
    if (stored.expired().stream()
        .anyMatch(one -> one.firstRevision() == first && one.lastRevision() == last)) {
      return Cause.EXPIRED;
    }
    return stored.gaps().stream()
            .anyMatch(one -> one.firstRevision() == first && one.lastRevision() == last)
        ? Cause.NOT_CAPTURED
        : Cause.DAMAGED;
  }
}
