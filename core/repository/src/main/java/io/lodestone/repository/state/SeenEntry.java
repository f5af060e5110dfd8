package io.lodestone.repository.state;

import io.lodestone.repository.chain.Lineage;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The newest entry that a machine has seen stored; see docs/formats/seen-entry.md. It is known by
 * the state after it, since merges remove the numbers and hashes of entries. Immutable.
 *
 * @param repository its location
 * @param cluster its name in the agent's settings
 * @param at the last time at which the cluster had no later revision
 * @param authenticated whether the agent had a keyset
 */
@NullMarked
public record SeenEntry(
    String repository,
    String cluster,
    Lineage lineage,
    long revision,
    Instant at,
    boolean authenticated) {
  public SeenEntry {
    Stream.of(repository, cluster, lineage, at).forEach(Objects::requireNonNull);
  }

  /**
   * Whether a state of the same lineage is this one or a later one. Users and leases change without
   * a new revision, so the time decides between equal revisions.
   */
  public boolean isReachedBy(long otherRevision, Instant otherAt) {
    return otherRevision > revision || (otherRevision == revision && !otherAt.isBefore(at));
  }
}
