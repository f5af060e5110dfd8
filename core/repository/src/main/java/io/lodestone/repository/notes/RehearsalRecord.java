package io.lodestone.repository.notes;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The last rehearsal of a lineage's recovery. Immutable.
 *
 * @param failed the names of the checks that failed
 * @param skipped the names of those that could not run
 */
@NullMarked
public record RehearsalRecord(
    Instant at, long revision, List<String> failed, List<String> skipped) {
  public RehearsalRecord {
    Objects.requireNonNull(at);
    failed = List.copyOf(failed);
    skipped = List.copyOf(skipped);
  }
}
