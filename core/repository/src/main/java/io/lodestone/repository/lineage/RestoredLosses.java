package io.lodestone.repository.lineage;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Removes the losses from a lineage's origin whose data were restored into that same lineage.
 *
 * <p>A restore usually begins a lineage, whose {@link OriginFinder origin} then has no loss. But a
 * cluster that is restored under the id of the empty one contradicts nothing in its log, so the
 * agent continues that log. The evidence comes from the backup, and not from the cluster: a loss
 * ends only once a restore of this lineage would have the data. Confined to one thread.
 */
@NullMarked
public final class RestoredLosses {
  private final Origins origins;
  private final Lineage lineage;

  /** The comparisons that have failed. The rows up to a revision change only with a new base. */
  private final Set<Point> rejected = new HashSet<>();

  private long comparedBaseSeq;
  private long comparedRevision;

  /**
   * A point that may have been restored.
   *
   * @param recorded whether a restore has left its note since the loss
   */
  private record Point(Lineage lineage, long revision, boolean recorded) {}

  public RestoredLosses(Origins origins, Lineage lineage) {
    this.origins = origins;
    this.lineage = lineage;
  }

  /** Updates the origin if lost data are back, and returns whether it did. */
  public boolean clear() throws IOException {
    Optional<RecoverableRange> newest =
        RecoveryPointIndex.read(origins.log(lineage), any -> true).newest();
    if (newest.isEmpty()) {
      return false;
    }
    if (newest.get().base().seq() != comparedBaseSeq) {
      rejected.clear();
    } else if (newest.get().end().revision() == comparedRevision) {
      return false;
    }
    Optional<LineageOutline> source = findSource(LineageOutline.read(origins, lineage));
    // Read after the comparison, since a person may have accepted the origin meanwhile.
    Optional<LineageOrigin> restored =
        source.isPresent()
            ? origins.recorded(lineage).map(origin -> origin.retainLosses(source.get().losses()))
            : Optional.empty();
    if (restored.isPresent()) {
      origins.record(lineage, restored.get());
    }
    comparedBaseSeq = newest.get().base().seq();
    comparedRevision = newest.get().end().revision();
    return restored.isPresent();
  }

  /** Returns the latest lineage from before a loss that was restored into {@code own}. */
  private Optional<LineageOutline> findSource(LineageOutline own) throws IOException {
    Instant lostAt = Instant.MAX;
    for (Lineage predecessor : origins.predecessors(lineage)) {
      LineageOutline earlier = LineageOutline.read(origins, predecessor);
      if (own.hasLost(predecessor)) {
        lostAt = earlier.end().at();
      }
      for (Point point : candidates(earlier, own.hasLost(predecessor), lostAt)) {
        if (point.revision() <= own.lastRevision() && !rejected.contains(point)) {
          if (hasHistory(own.index(), earlier.index(), point)) {
            return Optional.of(earlier);
          }
          rejected.add(point);
        }
      }
    }
    return Optional.empty();
  }

  /** The end of a lost lineage needs no note, since a restore may be unable to write one. */
  private List<Point> candidates(LineageOutline earlier, boolean isLost, Instant lostAt)
      throws IOException {
    List<Point> points = new ArrayList<>();
    for (long revision : origins.restoredRevisions(earlier.lineage())) {
      if (origins.restoredAt(earlier.lineage(), revision).filter(lostAt::isBefore).isPresent()) {
        points.add(new Point(earlier.lineage(), revision, true));
      }
    }
    if (isLost) {
      points.add(new Point(earlier.lineage(), earlier.lastRevision(), false));
    }
    return points;
  }

  /**
   * An application may fill an empty cluster with the same first rows again, and compaction may
   * leave only those. So without a note, the last change of the point has to be there too.
   */
  private static boolean hasHistory(RecoveryPointIndex own, RecoveryPointIndex earlier, Point point)
      throws IOException {
    long revision = point.revision();
    if (own.newest().isEmpty()
        || !(point.recorded() || SharedHistory.hasLastChange(own, earlier, revision))) {
      return false;
    }
    try {
      return SharedHistory.read(own.log(), own.newest().get(), Set.of(revision))
          .forksAt(revision, earlier);
    } catch (LodestoneException e) {
      // Unreadable rows are no evidence, and must not keep the audit from reporting its verdict.
      SharedHistory.requireReachable(e);
      return false;
    }
  }
}
