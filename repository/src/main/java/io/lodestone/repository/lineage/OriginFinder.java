package io.lodestone.repository.lineage;

import com.google.protobuf.ByteString;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.lineage.SharedHistory.Match;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds out the {@link LineageOrigin} of a lineage, by comparing its oldest base with the other
 * lineages of the repository. Used once.
 */
public final class OriginFinder {

  /** How many lineages of other clusters are compared: those that were written last. */
  private static final int MOST_OTHERS = 64;

  /** A lineage that may be the predecessor. */
  private record Candidate(
      Lineage lineage, RecoveryPointIndex index, LogState end, List<Long> restored) {}

  private final Origins origins;
  private final Lineage lineage;
  private final EntryHeader base;

  /** The lineages that were begun before this one, the one that was written last first. */
  private final List<Candidate> candidates = new ArrayList<>();

  public OriginFinder(Origins origins, Lineage lineage, EntryHeader base) {
    this.origins = origins;
    this.lineage = lineage;
    this.base = base;
  }

  /**
   * Returns how the lineage relates to the others in {@code all}.
   *
   * @param source the agent's host and endpoints, by which a cluster with a new id is recognized
   */
  public LineageOrigin find(List<Lineage> all, String source) throws IOException {
    collect(all);
    Set<Long> forks = new HashSet<>();
    candidates.forEach(one -> forks.add(overlap(one)));
    candidates.forEach(one -> forks.addAll(one.restored()));
    SharedHistory shared = SharedHistory.read(origins.log(lineage), base, forks);
    for (Candidate one : candidates) {
      for (long revision : one.restored()) {
        if (shared.forksAt(revision, one.index())) {
          return origin(Relation.RESTORED, one);
        }
      }
    }
    Optional<Candidate> replaced = replaced(source);
    if (replaced.isPresent() && continues(replaced.get(), shared)) {
      return origin(Relation.CONTINUES, replaced.get());
    }
    for (Candidate one : candidates) {
      boolean whole = one.end().revision() <= base.state().revision();
      if ((whole || replaced.isEmpty()) && shared.upTo(overlap(one), one.index()) == Match.SAME) {
        return origin(whole ? Relation.CONTINUES : Relation.COPY, one);
      }
    }
    return replaced.isPresent() ? origin(Relation.REPLACES, replaced.get()) : withoutPredecessor();
  }

  private void collect(List<Lineage> all) throws IOException {
    for (Lineage other : all) {
      if (isOwnCluster(other) && other.timeline() >= lineage.timeline()) {
        continue;
      }
      RecoveryPointIndex index = RecoveryPointIndex.read(origins.log(other));
      Optional<RecoverableRange> newest = index.newest().filter(this::hasSamePrefix);
      if (newest.isPresent()
          && (isOwnCluster(other) || !beginOf(index).isAfter(base.state().at()))) {
        List<Long> restored =
            origins.restoredRevisions(other).stream()
                .filter(at -> at <= base.state().revision())
                .toList();
        candidates.add(new Candidate(other, index, newest.get().end(), restored));
      }
    }
    candidates.sort(Comparator.comparing((Candidate one) -> one.end().at()).reversed());
    Set<Candidate> others =
        candidates.stream()
            .filter(one -> !isOwnCluster(one.lineage()))
            .skip(MOST_OTHERS)
            .collect(Collectors.toSet());
    candidates.removeAll(others);
  }

  private static Instant beginOf(RecoveryPointIndex index) {
    return index.recoverable().get(0).base().state().at();
  }

  private boolean isOwnCluster(Lineage other) {
    return other.clusterId() == lineage.clusterId();
  }

  private boolean hasSamePrefix(RecoverableRange range) {
    return range
        .prefix()
        .equals(base.base().flatMap(BaseHeaderFields::prefix).orElse(ByteString.EMPTY));
  }

  /** The last revision that both the base and the candidate have. */
  private long overlap(Candidate one) {
    return Math.min(one.end().revision(), base.state().revision());
  }

  /** The lineage in whose place the cluster now stands: by its id, or else by its endpoints. */
  private Optional<Candidate> replaced(String source) throws IOException {
    Optional<Candidate> sameId =
        candidates.stream()
            .filter(one -> isOwnCluster(one.lineage()))
            .max(Comparator.comparing(Candidate::lineage));
    if (sameId.isPresent() || lineage.timeline() > 1) {
      return sameId;
    }
    for (Candidate one : candidates) {
      if (!one.end().at().isAfter(base.state().at())
          && new CheckResults(one.index().log())
              .audit()
              .filter(last -> last.source().equals(source))
              .isPresent()) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  private boolean continues(Candidate replaced, SharedHistory shared) throws IOException {
    if (replaced.end().revision() > base.state().revision()) {
      return false;
    }
    Match match = shared.upTo(overlap(replaced), replaced.index());
    return match == Match.SAME
        || replaced.end().revision() <= 1
        || (match == Match.UNKNOWN && isAfterDamage());
  }

  /** Whether the agent has left the timeline before this one because it was damaged. */
  private boolean isAfterDamage() throws IOException {
    if (lineage.timeline() == 1 || base.base().orElseThrow().reason() == Reason.DIVERGED) {
      return false;
    }
    return !new CheckResults(origins.log(lineage.previousTimeline())).damage().isEmpty();
  }

  private LineageOrigin origin(Relation relation, Candidate from) throws IOException {
    Optional<LineageOrigin> earlier = origins.of(from.lineage());
    List<Loss> losses =
        new ArrayList<>(earlier.isPresent() ? origins.openLosses(earlier.get()) : List.of());
    if (relation == Relation.REPLACES) {
      losses.add(
          new Loss(
              from.lineage().toString(),
              from.end().revision(),
              base.state().revision(),
              base.state().at()));
    }
    return new LineageOrigin(
        base.state().at(),
        relation,
        Optional.of(from.lineage().toString()),
        isAfterDamage(),
        losses,
        false);
  }

  /** Nothing is left of an earlier timeline, if there was one. */
  private LineageOrigin withoutPredecessor() throws IOException {
    return new LineageOrigin(
        base.state().at(), Relation.NONE, Optional.empty(), isAfterDamage(), List.of(), false);
  }
}
