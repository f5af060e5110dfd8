package io.lodestone.repository.lineage;

import com.google.common.collect.Lists;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import io.lodestone.repository.notes.Origins;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The lineages of one cluster, and of the clusters that were restored or migrated from it or have
 * replaced it. To a person they are one history. This is the one place that says which of them is
 * current, which was in use at a time, and which came before another.
 *
 * <p>The timelines of one cluster id are ordered by their numbers. Between cluster ids, the {@link
 * RecordedOrder} decides, and the {@link InferredOrder} only where there is no record or the
 * lineages contradict it. If neither decides, the history has several {@link #heads}. Immutable.
 */
@NullMarked
public final class ClusterHistory {
  private final List<LineageView> views;
  private final List<Succession> successions;
  private final RecordedOrder recorded;

  /** The replaced lineages that were in service afterwards, with what has replaced them. */
  private final Map<Lineage, Succession> contradicted = new HashMap<>();

  /** Has an edge from each lineage to those that it supersedes. */
  private final MutableGraph<Lineage> order = GraphBuilder.directed().build();

  private ClusterHistory(List<LineageView> views, List<Succession> successions, Instant time)
      throws IOException {
    this.views = views;
    this.successions = successions;
    this.recorded = new RecordedOrder(successions, views);
    for (LineageView view : views) {
      order.addNode(view.lineage());
      recorded.contradictedBy(view, time).ifPresent(by -> contradicted.put(view.lineage(), by));
    }
    connect(views, this::supersedesByHeaders);
    connect(
        views.stream().filter(view -> isHead(view.lineage())).toList(), InferredOrder::continues);
  }

  private interface Rule {
    boolean supersedes(LineageView one, LineageView other) throws IOException;
  }

  private void connect(List<LineageView> chosen, Rule rule) throws IOException {
    for (LineageView one : chosen) {
      for (LineageView other : chosen) {
        if (!one.lineage().equals(other.lineage()) && rule.supersedes(one, other)) {
          order.putEdge(one.lineage(), other.lineage());
        }
      }
    }
  }

  private boolean supersedesByHeaders(LineageView one, LineageView other) throws IOException {
    if (!one.outline().hasBegun()) {
      return false;
    }
    if (one.lineage().clusterId() == other.lineage().clusterId()) {
      return one.lineage().timeline() > other.lineage().timeline();
    }
    if (InferredOrder.resumedAfterLoss(one, other)) {
      return true;
    }
    if (InferredOrder.resumedAfterLoss(other, one)) {
      return false;
    }
    if (followsByRecord(one.lineage(), other.lineage())) {
      return !contradicted.containsKey(other.lineage()) || InferredOrder.isOpenSide(one, other);
    }
    if (followsByRecord(other.lineage(), one.lineage())) {
      return contradicted.containsKey(one.lineage()) && InferredOrder.isOpenSide(one, other);
    }
    // Against a record, it is not enough to have begun later: a retired cluster may have come back.
    boolean related =
        !recorded.has(other.lineage())
            || recorded.has(one.lineage())
            || one.outline().hasRelation(Relation.RESTORED)
            || one.outline().predecessor().equals(Optional.of(other.lineage()));
    return (related && InferredOrder.beganAfter(one, other))
        || InferredOrder.isOpenSide(one, other);
  }

  /** Reads the histories to which these lineages belong, given in the order of their names. */
  public static List<ClusterHistory> read(Origins origins, List<Lineage> lineages)
      throws IOException {
    List<LineageOutline> outlines = new ArrayList<>();
    for (Lineage lineage : lineages) {
      outlines.add(LineageOutline.read(origins, lineage));
    }
    return group(outlines, new SuccessionLog(origins).read());
  }

  /** Reads the history that has {@code lineage}. */
  public static ClusterHistory of(Origins origins, Lineage lineage, List<Lineage> all)
      throws IOException {
    List<Lineage> lineages =
        Stream.concat(all.stream(), Stream.of(lineage)).distinct().sorted().toList();
    return read(origins, lineages).stream()
        .filter(history -> history.has(lineage))
        .findFirst()
        .orElseThrow();
  }

  private static List<ClusterHistory> group(List<LineageOutline> outlines, List<Succession> all)
      throws IOException {
    MutableGraph<Long> related = GraphBuilder.undirected().allowsSelfLoops(true).build();
    for (LineageOutline one : outlines) {
      long cluster = one.lineage().clusterId();
      related.putEdge(cluster, one.predecessor().map(Lineage::clusterId).orElse(cluster));
    }
    for (Succession one : all) {
      long cluster = RecordedOrder.clusterOf(one.successor());
      Stream.concat(one.replaced().stream(), one.source().stream())
          .forEach(old -> related.putEdge(cluster, RecordedOrder.clusterOf(old)));
    }
    Map<Set<Long>, List<LineageOutline>> families = new LinkedHashMap<>();
    for (LineageOutline one : outlines) {
      Set<Long> clusters = Set.copyOf(Graphs.reachableNodes(related, one.lineage().clusterId()));
      families.computeIfAbsent(clusters, any -> new ArrayList<>()).add(one);
    }
    List<ClusterHistory> histories = new ArrayList<>();
    for (Map.Entry<Set<Long>, List<LineageOutline>> family : families.entrySet()) {
      histories.add(
          present(
              family.getValue(),
              all.stream()
                  .filter(one -> family.getKey().contains(RecordedOrder.clusterOf(one.successor())))
                  .toList()));
    }
    return histories;
  }

  private static ClusterHistory present(List<LineageOutline> members, List<Succession> successions)
      throws IOException {
    return new ClusterHistory(
        members.stream().map(LineageView::whole).toList(), successions, Instant.MAX);
  }

  /** Returns the history of only those lineages; empty if there are none. */
  public Optional<ClusterHistory> only(Predicate<LineageOutline> chosen) throws IOException {
    List<LineageOutline> kept = outlines().filter(chosen).toList();
    if (kept.size() == views.size()) {
      return Optional.of(this);
    }
    return kept.isEmpty() ? Optional.empty() : Optional.of(present(kept, successions));
  }

  /** Returns one cluster's lineages with those that came before; empty if it has none. */
  public Optional<ClusterHistory> upTo(long clusterId) throws IOException {
    Set<Long> clusters = new HashSet<>(Set.of(clusterId));
    for (LineageOutline one : Lists.reverse(members())) {
      if (clusters.contains(one.lineage().clusterId())) {
        one.predecessor().map(Lineage::clusterId).ifPresent(clusters::add);
        before(one.lineage()).forEach(earlier -> clusters.add(earlier.lineage().clusterId()));
      }
    }
    return only(one -> clusters.contains(one.lineage().clusterId()));
  }

  private Stream<LineageOutline> outlines() {
    return views.stream().map(LineageView::outline);
  }

  /** Returns all lineages, each after those that it supersedes, and otherwise by time. */
  public List<LineageOutline> members() {
    return outlines()
        .sorted(
            Comparator.comparing((LineageOutline one) -> supersededBy(one.lineage()).size())
                .thenComparing(LineageOutline::beganAt))
        .toList();
  }

  public boolean has(Lineage lineage) {
    return order.nodes().contains(lineage);
  }

  /** Returns the successions that name its lineages, the oldest first. */
  public List<Succession> successions() {
    return successions;
  }

  /** Has the lineage itself too. */
  private Set<Lineage> supersededBy(Lineage lineage) {
    return Graphs.reachableNodes(order, lineage);
  }

  /** Whether {@code one} has taken the place of {@code other}, directly or not. */
  public boolean supersedes(Lineage one, Lineage other) {
    return !one.equals(other) && has(one) && supersededBy(one).contains(other);
  }

  /**
   * Whether the two have a recorded order. A lineage that has gone on since counts as a cluster of
   * its own, unless a command that knew what it replaced has named it.
   */
  public boolean isRecordedPair(Lineage one, Lineage other) {
    return followsByRecord(one, other) || followsByRecord(other, one);
  }

  private boolean followsByRecord(Lineage one, Lineage other) {
    return recorded.isAfter(one, other)
        && Optional.ofNullable(contradicted.get(other))
            .filter(by -> !by.cause().isCertain() || RecordedOrder.endOf(other, by).isEmpty())
            .isEmpty();
  }

  /** Returns the successions that concern the cluster of a lineage, but not its copies. */
  public List<Succession> chainOf(Lineage lineage) {
    return RecordedOrder.chains(successions).stream()
        .filter(
            chain ->
                chain.stream()
                    .flatMap(
                        one -> Stream.concat(Stream.of(one.successor()), one.replaced().stream()))
                    .anyMatch(named -> RecordedOrder.clusterOf(named) == lineage.clusterId()))
        .findFirst()
        .orElse(List.of());
  }

  /** Whether the backup of a succession's successor shows that it has entered service. */
  public boolean isInEffect(Succession succession) {
    return views.stream().anyMatch(view -> RecordedOrder.putsIntoService(succession, view));
  }

  /**
   * Whether a successor may be in service, with or without a backup. If it has none, and the
   * cluster that it was to replace has continued, the recovery or promotion was an exercise.
   */
  public boolean mayHaveTakenPlace(Succession succession) throws IOException {
    if (isInEffect(succession) || succession.cause().isMove()) {
      return true;
    }
    for (LineageView view : views) {
      if (RecordedOrder.endOf(view.lineage(), succession).isPresent()
          && RecordedOrder.continuedAfter(view, succession)) {
        return false;
      }
    }
    return succession.cause().isCertain();
  }

  /** Whether the records alone put {@code one} after {@code other}. */
  public boolean isRecordedAfter(Lineage one, Lineage other) {
    return recorded.isAfter(one, other);
  }

  private boolean isHead(Lineage lineage) {
    return order.inDegree(lineage) == 0;
  }

  /** Returns the lineages that nothing has superseded: one, unless the evidence is ambiguous. */
  public List<LineageOutline> heads() {
    return headsOf(members());
  }

  /** Returns those of some lineages that none of the others supersedes. */
  public List<LineageOutline> headsOf(List<LineageOutline> chosen) {
    List<LineageOutline> heads =
        chosen.stream()
            .filter(
                one ->
                    chosen.stream().noneMatch(other -> supersedes(other.lineage(), one.lineage())))
            .toList();
    return heads.isEmpty() ? chosen : heads;
  }

  /**
   * Returns the lineages that may be in use in the place of {@code lineage}, or itself. Leaves out
   * copies, which were never in its place.
   */
  public List<LineageOutline> headsAfter(Lineage lineage) {
    return heads().stream()
        .filter(LineageOutline::hasBegun)
        .filter(
            head ->
                head.lineage().equals(lineage)
                    || supersedes(head.lineage(), lineage)
                    || isRecordedPair(head.lineage(), lineage))
        .toList();
  }

  /** Returns the lineages whose place this one has taken, the oldest first. */
  public List<LineageOutline> before(Lineage lineage) {
    return members().stream()
        .filter(one -> supersedes(lineage, one.lineage()) && !supersedes(one.lineage(), lineage))
        .toList();
  }

  /** Returns the history as it was at a time; empty if that is before the first lineage began. */
  public Optional<ClusterHistory> asOf(Instant time) throws IOException {
    List<LineageView> begun = new ArrayList<>();
    for (LineageView view : views) {
      if (!view.outline().beganAt().isAfter(time)) {
        begun.add(LineageView.at(view.outline(), time));
      }
    }
    return begun.isEmpty()
        ? Optional.empty()
        : Optional.of(new ClusterHistory(begun, successions, time));
  }

  /**
   * Returns the lineages that were in use at a time; none if that is before the first began. If a
   * person has chosen one of several since, that one counts.
   */
  public List<LineageOutline> at(Instant time) throws IOException {
    List<LineageOutline> heads = asOf(time).map(ClusterHistory::heads).orElse(List.of());
    for (Succession one : successions) {
      List<LineageOutline> chosen =
          heads.stream()
              .filter(head -> head.lineage().equals(one.successor().parsedLineage()))
              .toList();
      if (one.cause() == Succession.Cause.CHOICE && !one.at().isBefore(time) && !chosen.isEmpty()) {
        return chosen;
      }
    }
    return heads;
  }

  /**
   * Returns the lineages that may be meant by a revision. A successor stands for those before it,
   * unless its cluster has lost their data: then the same number is another state there.
   */
  public List<LineageOutline> at(long revision) {
    List<LineageOutline> having = members().stream().filter(one -> one.has(revision)).toList();
    List<LineageOutline> heads = headsOf(having);
    Set<String> lost =
        heads.stream()
            .flatMap(one -> one.losses().stream())
            .map(Loss::lineage)
            .collect(Collectors.toSet());
    return having.stream()
        .filter(one -> heads.contains(one) || lost.contains(one.lineage().toString()))
        .toList();
  }

  /** Says why this history has several heads. */
  public String describeConflict() {
    List<LineageOutline> heads = heads();
    for (LineageOutline head : heads) {
      Succession by = contradicted.get(head.lineage());
      if (by != null) {
        return "lineage "
            + head.lineage()
            + " was still being backed up after "
            + by.describe()
            + " had replaced it with "
            + by.successor().lineage();
      }
    }
    return "lineages "
        + heads.stream().map(one -> one.lineage().toString()).collect(Collectors.joining(" and "))
        + " have a common past, and nothing records which of them is in use";
  }

  /** Whether both were backed up during the same time, which shows that they are two clusters. */
  public boolean overlaps(ClusterHistory other) {
    return !endedBefore(other) && !other.endedBefore(this);
  }

  private boolean endedBefore(ClusterHistory other) {
    Instant began = other.members().get(0).beganAt();
    return views.stream().noneMatch(one -> one.endedAt().isAfter(began));
  }
}
