package io.lodestone.repository.lineage;

import com.google.common.collect.Comparators;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Succession.Position;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Orders lineages by the successions that were recorded. Successions that name a common cluster
 * form a chain, and of two lineages in a chain the one that was put into service last is the later.
 * Immutable.
 */
@NullMarked
final class RecordedOrder {
  /** An idle agent may record times this much later than a succession without contradicting it. */
  private static final Duration CLOCKS_APART = Duration.ofMinutes(1);

  /**
   * A lineage's place in its chain.
   *
   * @param rank higher for a later one
   * @param replacedBy the last succession that names it as replaced, or else the next in the chain
   */
  private record Place(int chain, int rank, Optional<Succession> replacedBy) {}

  private final Map<Lineage, Place> places = new HashMap<>();

  RecordedOrder(List<Succession> successions, List<LineageView> views) {
    List<List<Succession>> chains = chains(successions);
    for (int chain = 0; chain < chains.size(); chain++) {
      List<Succession> inEffect = upToLastInEffect(chains.get(chain), views);
      for (LineageView view : views) {
        place(chain, inEffect, view).ifPresent(place -> places.put(view.lineage(), place));
      }
    }
  }

  /** Groups successions by the clusters that they name, and keeps their order. */
  static List<List<Succession>> chains(List<Succession> successions) {
    MutableGraph<Long> linked = GraphBuilder.undirected().allowsSelfLoops(true).build();
    for (Succession one : successions) {
      linked.addNode(clusterOf(one.successor()));
      one.replaced().forEach(old -> linked.putEdge(clusterOf(one.successor()), clusterOf(old)));
    }
    Map<Set<Long>, List<Succession>> chains = new LinkedHashMap<>();
    for (Succession one : successions) {
      Set<Long> clusters = Set.copyOf(Graphs.reachableNodes(linked, clusterOf(one.successor())));
      chains.computeIfAbsent(clusters, any -> new ArrayList<>()).add(one);
    }
    return List.copyOf(chains.values());
  }

  static long clusterOf(Position position) {
    return position.parsedLineage().clusterId();
  }

  private static List<Succession> upToLastInEffect(
      List<Succession> chain, List<LineageView> views) {
    for (int count = chain.size(); count > 0; count--) {
      Succession last = chain.get(count - 1);
      if (views.stream().anyMatch(view -> putsIntoService(last, view))) {
        return chain.subList(0, count);
      }
    }
    return List.of();
  }

  /** A later timeline of the successor's cluster counts too, since its agent may have begun one. */
  static boolean putsIntoService(Succession succession, LineageView view) {
    Position before = succession.successor();
    if (view.lineage().clusterId() != clusterOf(before)
        || view.lineage().timeline() < before.parsedLineage().timeline()
        || view.revision() < Math.max(1, succession.startRevision())) {
      return false;
    }
    if (!view.lineage().equals(before.parsedLineage())) {
      return !cameBackEmptyLater(succession, view.outline());
    }
    if (view.hasExpired() && before.revision() > 0) {
      return view.endedAt().isAfter(before.at())
          && succession.replaced().stream().noneMatch(old -> old.at().isAfter(view.endedAt()));
    }
    return view.revision() > before.revision()
        || view.endedAt().isAfter(before.at())
        || (succession.cause() == Succession.Cause.CHOICE && view.end().equals(before));
  }

  /**
   * Whether a timeline began by losing the data of another cluster than the succession has
   * replaced. It then has the successor's id only because its members started empty.
   */
  private static boolean cameBackEmptyLater(Succession succession, LineageOutline timeline) {
    return timeline.hasRelation(Relation.REPLACES)
        && timeline
            .predecessor()
            .filter(lost -> lost.clusterId() != timeline.lineage().clusterId())
            .filter(lost -> endOf(lost, succession).isEmpty())
            .isPresent();
  }

  private static Optional<Place> place(int chain, List<Succession> successions, LineageView view) {
    int rank = -1;
    Optional<Succession> replacedBy = Optional.empty();
    for (int i = 0; i < successions.size(); i++) {
      Succession one = successions.get(i);
      if (putsIntoService(one, view)) {
        rank = 2 * i + 1;
        replacedBy = Optional.empty();
      } else if (endOf(view.lineage(), one).isPresent()) {
        rank = rank < 0 ? 2 * i : rank;
        replacedBy = Optional.of(one);
      } else if (replacesEarlierTimeline(one, view.lineage())) {
        // The lineage began after this record, so the records so far do not concern it.
        rank = -1;
        replacedBy = Optional.empty();
      } else if (rank >= 0 && replacedBy.isEmpty()) {
        replacedBy = Optional.of(one);
      }
    }
    return rank < 0 ? Optional.empty() : Optional.of(new Place(chain, rank, replacedBy));
  }

  private static boolean replacesEarlierTimeline(Succession succession, Lineage lineage) {
    return succession.replaced().stream()
        .map(Position::parsedLineage)
        .anyMatch(
            old -> old.clusterId() == lineage.clusterId() && old.timeline() < lineage.timeline());
  }

  static Optional<Position> endOf(Lineage lineage, Succession succession) {
    return succession.replaced().stream()
        .filter(old -> old.parsedLineage().equals(lineage))
        .findFirst();
  }

  boolean has(Lineage lineage) {
    return places.containsKey(lineage);
  }

  boolean isAfter(Lineage one, Lineage other) {
    Place later = places.get(one);
    Place earlier = places.get(other);
    return later != null
        && earlier != null
        && later.chain() == earlier.chain()
        && later.rank() > earlier.rank();
  }

  /**
   * Returns the succession that has replaced a lineage, if the lineage contradicts it: its cluster
   * was still in service afterwards.
   *
   * @param time of the view; {@link Instant#MAX} for the present
   */
  Optional<Succession> contradictedBy(LineageView view, Instant time) throws IOException {
    Optional<Succession> replacedBy =
        Optional.ofNullable(places.get(view.lineage())).flatMap(Place::replacedBy);
    if (replacedBy.isEmpty()) {
      return replacedBy;
    }
    // Only a wrong clock lets the successor begin before the end of what it has replaced.
    boolean overlaps = time.isBefore(knownEnd(view, replacedBy.get()).at());
    return overlaps || continuedAfter(view, replacedBy.get()) ? replacedBy : Optional.empty();
  }

  private static Position knownEnd(LineageView view, Succession succession) {
    return endOf(view.lineage(), succession).orElseGet(view.outline()::start);
  }

  /**
   * Whether a replaced cluster was still in service after a succession. Both its own log and the
   * recorded time must show that, so that neither a late upload nor a wrong clock alone does.
   */
  static boolean continuedAfter(LineageView view, Succession succession) throws IOException {
    Position known = knownEnd(view, succession);
    boolean wasWritten =
        view.revision() > known.revision()
            && view.revision() > view.outline().endAt(succession.at()).revision();
    boolean keptRunning =
        !succession.cause().isMove()
            && !view.outline().fenced()
            && !view.hasExpired()
            && view.endedAt()
                .isAfter(Comparators.max(known.at(), succession.at()).plus(CLOCKS_APART));
    return wasWritten || keptRunning;
  }
}
