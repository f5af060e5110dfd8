package io.lodestone.repository.deletions;

import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.Undo;
import java.util.Optional;

/**
 * Which of the deletions of some keys is meant. Immutable.
 *
 * @param undo present if the revisions are named
 * @param upTo later revisions of the backup do not count
 */
public record DeletionChoice(Phrase phrase, Optional<Undo> undo, long upTo) {
  /** The person has named no point, and wants back what is missing. */
  public static final DeletionChoice UNNAMED = of(Phrase.NONE);

  public static final DeletionChoice LAST = of(Phrase.LAST);
  static final DeletionChoice LAST_LARGE = of(Phrase.LAST_LARGE);

  /** The words with which a person has described the deletion. */
  public enum Phrase {
    NONE,
    LAST,
    LAST_LARGE
  }

  private static DeletionChoice of(Phrase phrase) {
    return new DeletionChoice(phrase, Optional.empty(), Long.MAX_VALUE);
  }

  public static DeletionChoice of(Undo undo) {
    return new DeletionChoice(Phrase.NONE, Optional.of(undo), Long.MAX_VALUE);
  }

  /** The deletion that a point means; empty if it is another kind of point. */
  public static Optional<DeletionChoice> of(RecoveryTarget point) {
    if (point.undo().isPresent()) {
      return point.undo().map(DeletionChoice::of);
    }
    return point
        .before()
        .filter(incident -> incident != RecoveryTarget.Incident.LOSS)
        .map(incident -> incident == RecoveryTarget.Incident.DELETION ? LAST : LAST_LARGE);
  }

  /** The same choice, as it was made when the backup ended at this revision. */
  public DeletionChoice upTo(long revision) {
    return new DeletionChoice(phrase, undo, revision);
  }
}
