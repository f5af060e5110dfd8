package io.lodestone.migrate.lockstep;

import io.lodestone.revisions.StreamItem.Reason;
import java.util.Set;

/**
 * Tells a {@link RevisionReplaySink} how to handle a base, a snapshot of the source cluster. A
 * snapshot cannot be replayed as it is. It is refused, or replaced by a history of writes with the
 * same result ({@link HistorySynthesisPlan}). Immutable.
 *
 * @param bases the reasons of the bases that are replaced by such a history; bases with other
 *     reasons are refused
 */
public record HistorySynthesisOptions(
    SnapshotBuffer snapshotBuffer, Set<Reason> bases, HistorySynthesisListener listener) {
  public HistorySynthesisOptions {
    bases = Set.copyOf(bases);
  }
}
