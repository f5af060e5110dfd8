package io.lodestone.repository.lineage;

import com.google.common.base.Preconditions;
import io.lodestone.repository.chain.Lineage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Records that one cluster has taken the place of others. It counts once the successor's backup has
 * reached {@code startRevision} and has grown beyond {@code successor}, so it may be recorded
 * before the cluster starts. Immutable.
 *
 * @param at by the clock of whoever recorded it; it does not order successions
 * @param successor the lineage that takes over, as far as it was backed up then
 * @param startRevision the lowest revision that the successor has in service
 * @param replaced the lineages that were in use, with the last revision that each was known to have
 * @param source the backed-up point from which the successor was made, if there is one
 */
@NullMarked
public record Succession(
    Cause cause,
    Instant at,
    Position successor,
    long startRevision,
    List<Position> replaced,
    Optional<Position> source) {
  public Succession {
    Stream.of(cause, at, successor).forEach(Objects::requireNonNull);
    replaced = List.copyOf(replaced);
  }

  /** What happened. */
  public enum Cause {
    RECOVERY,
    UNDO,
    PROMOTION,
    CUTOVER,
    ROLLBACK,
    /** A restore has written the data of a cluster, which may be meant as a copy. */
    RESTORE,
    /** An agent has inferred a change that was made without Lodestone. */
    OBSERVATION,
    /** A person has said which of several clusters is in use. */
    CHOICE;

    /** Whether Lodestone has made or followed the change, and so knows what was replaced. */
    public boolean isCertain() {
      return this == RECOVERY || this == UNDO || this == PROMOTION || isMove();
    }

    /** Whether the replaced cluster is expected to keep running, without taking writes. */
    public boolean isMove() {
      return this == CUTOVER || this == ROLLBACK;
    }
  }

  /**
   * A place in a lineage.
   *
   * @param revision 0 if the lineage has no base yet
   * @param at by the clock of the lineage's agent
   */
  public record Position(String lineage, long revision, Instant at) {
    public Position {
      Preconditions.checkArgument(Lineage.parse(lineage).isPresent(), "no lineage: %s", lineage);
      Objects.requireNonNull(at);
    }

    public Lineage parsedLineage() {
      return Lineage.parse(lineage).orElseThrow();
    }
  }

  /** For example {@code the recovery of 2026-03-03T10:00:00Z}. */
  public String describe() {
    return "the "
        + cause.name().toLowerCase(Locale.ROOT)
        + " of "
        + at.truncatedTo(ChronoUnit.SECONDS);
  }
}
