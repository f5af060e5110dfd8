package io.lodestone.repository.lineage;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The lineages of one cluster, and of the clusters that were restored or migrated from it or have
 * replaced it. To a person they are one history. Immutable.
 *
 * @param members not empty; the one that began first comes first
 */
public record LineageFamily(List<LineageOutline> members) {

  public LineageFamily {
    members = List.copyOf(members);
  }

  /** Groups lineages, which are given in the order of their names. */
  public static List<LineageFamily> group(List<LineageOutline> lineages) {
    MutableGraph<Long> related = GraphBuilder.undirected().allowsSelfLoops(true).build();
    for (LineageOutline one : lineages) {
      long cluster = one.lineage().clusterId();
      related.putEdge(cluster, one.predecessor().map(Lineage::clusterId).orElse(cluster));
    }
    return lineages.stream()
        .map(one -> Set.copyOf(Graphs.reachableNodes(related, one.lineage().clusterId())))
        .distinct()
        .map(
            clusters ->
                new LineageFamily(
                    inOrder(
                        lineages.stream()
                            .filter(one -> clusters.contains(one.lineage().clusterId()))
                            .toList())))
        .toList();
  }

  /** By time, except that the timelines of one cluster keep their order whatever a clock said. */
  private static List<LineageOutline> inOrder(List<LineageOutline> byName) {
    Map<Long, Instant> latest = new HashMap<>();
    Map<Lineage, Instant> began = new HashMap<>();
    for (LineageOutline one : byName) {
      began.put(
          one.lineage(), latest.merge(one.lineage().clusterId(), one.beganAt(), Comparators::max));
    }
    return byName.stream().sorted(Comparator.comparing(one -> began.get(one.lineage()))).toList();
  }

  /** One cluster's lineages with those that they descend from; empty if it is no member. */
  public Optional<LineageFamily> upTo(long clusterId) {
    Set<Long> clusters = new HashSet<>(Set.of(clusterId));
    for (LineageOutline one : Lists.reverse(members)) {
      if (clusters.contains(one.lineage().clusterId())) {
        one.predecessor().map(Lineage::clusterId).ifPresent(clusters::add);
      }
    }
    List<LineageOutline> line =
        members.stream().filter(one -> clusters.contains(one.lineage().clusterId())).toList();
    return line.isEmpty() ? Optional.empty() : Optional.of(new LineageFamily(line));
  }

  /** The lineages that nothing has superseded: one, unless several clusters of the family live. */
  public List<LineageOutline> heads() {
    List<LineageOutline> heads =
        members.stream()
            .filter(one -> members.stream().noneMatch(other -> other.supersedes(one)))
            .toList();
    return heads.isEmpty() ? members : heads;
  }

  /** The lineages that have the state at a time. Empty if that is before the first began. */
  public List<LineageOutline> at(Instant time) {
    List<LineageOutline> begun =
        members.stream().filter(one -> !one.beganAt().isAfter(time)).toList();
    return begun.isEmpty() ? begun : new LineageFamily(begun).heads();
  }

  /**
   * The lineages that may be meant by a revision. A successor stands for those before it, unless
   * its cluster has lost their data: then the same number is another state there.
   */
  public List<LineageOutline> at(long revision) {
    List<LineageOutline> having = members.stream().filter(one -> one.has(revision)).toList();
    if (having.isEmpty()) {
      return having;
    }
    List<LineageOutline> heads = new LineageFamily(having).heads();
    Set<String> lost =
        heads.stream()
            .flatMap(one -> one.losses().stream())
            .map(Loss::lineage)
            .collect(Collectors.toSet());
    return having.stream()
        .filter(one -> heads.contains(one) || lost.contains(one.lineage().toString()))
        .toList();
  }

  /** Whether both were backed up during the same time, which shows that they are two clusters. */
  public boolean overlaps(LineageFamily other) {
    return !endedBefore(other) && !other.endedBefore(this);
  }

  private boolean endedBefore(LineageFamily other) {
    return members.stream().noneMatch(one -> one.endedAt().isAfter(other.members.get(0).beganAt()));
  }
}
