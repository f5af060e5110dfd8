package io.lodestone.repository.format;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The records that a search needs from the blocks of an index. Immutable.
 *
 * @param keys empty for every record
 * @param firstRevision the lowest main revision that it needs
 * @param lastRevision the highest one
 * @param newestOnly whether it needs only the last of these records of each key
 */
@NullMarked
public record KeySearch(
    Optional<KeyRanges> keys, long firstRevision, long lastRevision, boolean newestOnly) {

  /** Whether it may need a record with a revision from {@code first} to {@code last}. */
  public boolean overlaps(long first, long last) {
    return first <= lastRevision && last >= firstRevision;
  }

  /** Whether it can skip records within its revisions. */
  public boolean isSelective() {
    return keys.filter(some -> !some.isAll()).isPresent();
  }
}
