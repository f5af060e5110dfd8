package io.lodestone.repository.notes;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Records that a new cluster was made with a revision bump, or member by member. Immutable.
 *
 * @param revision the revision of {@code lineage} that was restored
 * @param startRevision the revision at which the new cluster starts
 * @param cluster its id in hex, if one of several members was written
 * @param members the members whose data directories were written
 * @param round present if the other members are restored separately
 */
@NullMarked
public record ClusterStart(
    String lineage,
    long revision,
    long startRevision,
    Optional<String> cluster,
    List<String> members,
    Optional<Round> round) {
  /**
   * What the other members need to start with the same state.
   *
   * @param spec identifies the peer URLs and the token: the id that etcd computes of them, in hex
   * @param number counts the clusters that were restored with this {@code spec}, from 1
   * @param at when this member was complete
   * @param end the mark up to which the lineage was read
   * @param endAllLeases true if all leases have ended, and otherwise absent
   */
  public record Round(
      String spec,
      long number,
      Instant at,
      Optional<Complete> end,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> endAllLeases) {
    public Round {
      Objects.requireNonNull(spec);
      Objects.requireNonNull(at);
      end.ifPresent(mark -> Objects.requireNonNull(mark.at()));
    }
  }

  public ClusterStart {
    Objects.requireNonNull(lineage);
    members = List.copyOf(members);
  }

  /** A start without a round. */
  public ClusterStart(
      String lineage,
      long revision,
      long startRevision,
      Optional<String> cluster,
      List<String> members) {
    this(lineage, revision, startRevision, cluster, members, Optional.empty());
  }

  /** A start that no later restore of a single member can join. */
  public ClusterStart(Lineage lineage, long revision, long startRevision) {
    this(lineage.toString(), revision, startRevision, Optional.empty(), List.of());
  }
}
