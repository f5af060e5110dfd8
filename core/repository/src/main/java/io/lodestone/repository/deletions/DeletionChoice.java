package io.lodestone.repository.deletions;

import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RecoveryTarget.Incident;
import java.util.Optional;

/**
 * Which of the deletions of some keys is meant. Immutable.
 *
 * @param point names or describes it; the newest if the person wants back whatever is missing
 * @param upTo later revisions of the backup do not count
 */
public record DeletionChoice(RecoveryTarget point, long upTo) {
  public static final DeletionChoice UNNAMED = unbounded(RecoveryTarget.NEWEST);
  public static final DeletionChoice LAST = unbounded(RecoveryTarget.beforeLast(Incident.DELETION));

  private static DeletionChoice unbounded(RecoveryTarget point) {
    return new DeletionChoice(point, Long.MAX_VALUE);
  }

  /** The deletion that a point means; empty if it is another kind of point. */
  public static Optional<DeletionChoice> of(RecoveryTarget point) {
    return point.undo().isPresent()
            || point.before().filter(one -> one != Incident.LOSS).isPresent()
        ? Optional.of(unbounded(point))
        : Optional.empty();
  }

  /** The same choice, as it was made when the backup ended at this revision. */
  public DeletionChoice upTo(long revision) {
    return new DeletionChoice(point, revision);
  }
}
