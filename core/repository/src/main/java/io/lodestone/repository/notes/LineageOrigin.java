package io.lodestone.repository.notes;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * How a lineage relates to the one before it. The agent records it after the lineage's first base.
 * Immutable.
 *
 * @param beganAt the time of that base
 * @param predecessor the lineage whose cluster this one continues or replaces
 * @param afterDamage whether the agent began this lineage because the timeline before was damaged
 * @param losses the lineages that have data which this cluster has lost
 * @param accepted whether a person has said that the loss or the damage needs no more attention
 */
public record LineageOrigin(
    Instant beganAt,
    Relation relation,
    Optional<String> predecessor,
    boolean afterDamage,
    List<Loss> losses,
    boolean accepted) {

  /** What the cluster had of its predecessor when the lineage began. */
  public enum Relation {
    /** There is no predecessor. */
    NONE,
    /** All its revisions, as after a migration or a restore of the newest point. */
    CONTINUES,
    /** The revisions up to a point that a restore from this repository has chosen. */
    RESTORED,
    /** Its revisions up to some point, under another cluster id; the predecessor may live on. */
    COPY,
    /** Less than that, or other data. */
    REPLACES
  }

  /**
   * A cluster has lost data.
   *
   * @param lineage the lineage that has them
   * @param revisionBefore its last revision
   * @param revisionAfter the revision with which the cluster came back
   */
  public record Loss(String lineage, long revisionBefore, long revisionAfter, Instant at) {

    public Loss {
      Objects.requireNonNull(lineage);
      Objects.requireNonNull(at);
    }

    public String describe() {
      String how =
          revisionAfter < revisionBefore
              ? "its revision fell from " + revisionBefore + " to " + revisionAfter
              : "it came back with different data than it had at revision " + revisionBefore;
      return "the cluster has lost data: "
          + how
          + " at "
          + at.truncatedTo(ChronoUnit.SECONDS)
          + ". The earlier data is in lineage "
          + lineage;
    }
  }

  public LineageOrigin {
    Objects.requireNonNull(beganAt);
    Objects.requireNonNull(relation);
    losses = List.copyOf(losses);
  }

  /** Whether this is the same origin as {@code other}, but accepted since. */
  public boolean updates(LineageOrigin other) {
    return !other.accepted && accepted && equals(other.retainLosses(losses).accept());
  }

  /** Whether this is the same origin as {@code other}, but lost data were restored since. */
  public boolean hasEndedLossOf(LineageOrigin other) {
    return !equals(other) && equals(other.retainLosses(losses));
  }

  /** Returns this origin without the losses that are not among {@code remaining}. */
  public LineageOrigin retainLosses(List<Loss> remaining) {
    return new LineageOrigin(
        beganAt,
        relation,
        predecessor,
        afterDamage,
        losses.stream().filter(remaining::contains).toList(),
        accepted);
  }

  public LineageOrigin accept() {
    return new LineageOrigin(beganAt, relation, predecessor, afterDamage, losses, true);
  }
}
