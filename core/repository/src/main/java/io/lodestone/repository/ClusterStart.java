package io.lodestone.repository;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Records that a new cluster was made with a revision bump. Immutable.
 *
 * @param revision the revision of {@code lineage} that was restored
 * @param startRevision the revision at which the new cluster starts
 * @param cluster its id in hex, if data directories were written
 * @param members the members whose data directories were written
 */
@NullMarked
public record ClusterStart(
    String lineage,
    long revision,
    long startRevision,
    Optional<String> cluster,
    List<String> members) {
  public ClusterStart {
    Objects.requireNonNull(lineage);
    members = List.copyOf(members);
  }

  /** A start that no later restore of a single member can join. */
  public ClusterStart(Lineage lineage, long revision, long startRevision) {
    this(lineage.toString(), revision, startRevision, Optional.empty(), List.of());
  }
}
