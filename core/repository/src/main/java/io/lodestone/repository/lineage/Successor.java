package io.lodestone.repository.lineage;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A lineage that has taken the place of another. Immutable. */
@NullMarked
public record Successor(Lineage lineage, Continuity continuity) {
  /** Whether a successor has all revisions of its predecessor, the worst case first. */
  public enum Continuity {
    /** The cluster came back empty, or was restored to an earlier point. */
    BROKEN,
    /** The agent could not tell, since nothing of the predecessor was left in the repository. */
    UNKNOWN,
    /** As after a migration, or when an agent has left a damaged log. */
    COMPLETE
  }

  public boolean continues() {
    return continuity == Continuity.COMPLETE;
  }

  /**
   * Finds the successor of a lineage, preferring one that continues it. A lineage counts once its
   * agent has recorded its origin. Costs two requests for each lineage.
   */
  public static Optional<Successor> find(Repository repository, Lineage lineage)
      throws IOException {
    Origins origins = repository.origins();
    List<Lineage> all = repository.lineages();
    if (!hasCandidate(origins, lineage, all)) {
      return Optional.empty();
    }
    ClusterHistory history = ClusterHistory.of(origins, lineage, all);
    List<Successor> found = new ArrayList<>();
    for (LineageOutline other : history.members()) {
      Optional<LineageOrigin> origin =
          history.supersedes(other.lineage(), lineage)
              ? origins.recorded(other.lineage())
              : Optional.empty();
      if (origin.isPresent() && replaces(history, other.lineage(), origin.get(), lineage)) {
        found.add(new Successor(other.lineage(), continuity(origins, origin.get(), lineage)));
      }
    }
    return found.stream().max(Comparator.comparing(Successor::continuity));
  }

  /** A standby asks often, and its lineage is usually the last. Reading the history costs more. */
  private static boolean hasCandidate(Origins origins, Lineage lineage, List<Lineage> all)
      throws IOException {
    for (Lineage other : all) {
      if (other.clusterId() == lineage.clusterId()
          ? other.timeline() > lineage.timeline()
          : origins.recorded(other).filter(origin -> isAfter(origin, lineage)).isPresent()) {
        return true;
      }
    }
    return all.size() > 1
        && new SuccessionLog(origins)
            .read().stream()
                .flatMap(one -> one.replaced().stream())
                .anyMatch(old -> old.parsedLineage().equals(lineage));
  }

  private static boolean replaces(
      ClusterHistory history, Lineage other, LineageOrigin origin, Lineage lineage) {
    return other.clusterId() == lineage.clusterId()
        || isAfter(origin, lineage)
        || history.isRecordedPair(other, lineage);
  }

  private static boolean isAfter(LineageOrigin origin, Lineage lineage) {
    return origin.predecessor().equals(Optional.of(lineage.toString()));
  }

  private static Continuity continuity(Origins origins, LineageOrigin origin, Lineage lineage)
      throws IOException {
    if (origin.relation() == LineageOrigin.Relation.NONE) {
      return Continuity.UNKNOWN;
    }
    return hasEverything(origins, origin, lineage) ? Continuity.COMPLETE : Continuity.BROKEN;
  }

  private static boolean hasEverything(Origins origins, LineageOrigin origin, Lineage lineage)
      throws IOException {
    if (!isAfter(origin, lineage)) {
      return false;
    }
    if (origin.relation() != LineageOrigin.Relation.RESTORED) {
      return origin.relation() == LineageOrigin.Relation.CONTINUES;
    }
    // The origin does not say which of the restored revisions it was.
    long end = LineageOutline.read(origins, lineage).lastRevision();
    List<Long> restored = origins.restoredRevisions(lineage);
    return !restored.isEmpty() && restored.stream().allMatch(revision -> revision >= end);
  }
}
