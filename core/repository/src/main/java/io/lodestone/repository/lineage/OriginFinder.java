package io.lodestone.repository.lineage;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.lineage.SharedHistory.Match;
import io.lodestone.repository.lineage.Succession.Position;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.ClusterStarts;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds out the {@link LineageOrigin} of a lineage: from the succession that has announced it, or
 * else by comparing its oldest base with the other lineages of the repository. Used once.
 */
public final class OriginFinder {

  /** How many lineages of other clusters are compared: those that were written last. */
  private static final int MOST_OTHERS = 64;

  /** A lineage that may be the predecessor. */
  private record Candidate(
      Lineage lineage, RecoveryPointIndex index, LogState end, List<Long> restored) {}

  /** What a comparison has found, and up to which revision the base has that lineage's history. */
  private record Finding(Relation relation, Optional<Candidate> from, long revision) {}

  private final Origins origins;
  private final Lineage lineage;
  private final EntryHeader base;

  /** The lineages that were begun before this one, the one that was written last first. */
  private final List<Candidate> candidates = new ArrayList<>();

  private OriginFinder(Origins origins, Lineage lineage, EntryHeader base) {
    this.origins = origins;
    this.lineage = lineage;
    this.base = base;
  }

  /**
   * Records how a lineage relates to the others, unless that is recorded or it has no base yet.
   * Reads its oldest base if there are others. Returns whether the record exists now.
   *
   * @param source names the agent's host and the cluster's endpoints
   */
  public static boolean record(Repository repository, Lineage lineage, String source)
      throws IOException {
    Origins origins = repository.origins();
    if (origins.recorded(lineage).isPresent()) {
      return true;
    }
    Optional<RecoverableRange> oldest =
        RecoveryPointIndex.read(repository.log(lineage))
            .without(new CheckResults(repository.log(lineage)).damage())
            .recoverable()
            .stream()
            .findFirst();
    if (oldest.isPresent()) {
      origins.record(
          lineage,
          new OriginFinder(origins, lineage, oldest.get().base())
              .find(repository.lineages(), source));
    }
    return oldest.isPresent();
  }

  /**
   * Returns how the lineage relates to the others in {@code all}.
   *
   * @param source the agent's host and endpoints, by which a cluster with a new id is recognized
   */
  private LineageOrigin find(List<Lineage> all, String source) throws IOException {
    List<Succession> successions = all.size() > 1 ? new SuccessionLog(origins).read() : List.of();
    collect(all, successions);
    Optional<Succession> announced = announcement(successions);
    Optional<Position> point = announced.flatMap(last -> sourceOf(last, successions));
    Optional<Candidate> restored = point.flatMap(this::candidateAt);
    if (restored.isPresent()) {
      boolean whole = point.orElseThrow().revision() >= restored.get().end().revision();
      return origin(whole ? Relation.CONTINUES : Relation.RESTORED, restored.get());
    }
    Finding found = infer(source);
    if (announced.isPresent() && found.relation() != Relation.CONTINUES) {
      // Whatever the cluster lacks was left out on purpose.
      Optional<Candidate> from =
          found
              .from()
              .filter(any -> found.relation() != Relation.REPLACES)
              .or(() -> announced.get().replaced().stream().findFirst().flatMap(this::candidateAt));
      return from.isPresent() ? origin(Relation.RESTORED, from.get()) : withoutPredecessor();
    }
    return found.from().isPresent()
        ? origin(found.relation(), found.from().get())
        : withoutPredecessor();
  }

  /** The last succession that this lineage is the first to carry out. */
  private Optional<Succession> announcement(List<Succession> successions) {
    return successions.stream()
        .filter(one -> one.cause().isCertain() && one.startRevision() <= base.state().revision())
        .filter(this::announces)
        .reduce((earlier, later) -> later);
  }

  /** An undo brings a cluster back as the succession before has made it. */
  private Optional<Position> sourceOf(Succession announced, List<Succession> successions) {
    return announced.cause() == Succession.Cause.UNDO
        ? announcement(successions.stream().filter(one -> one.source().isPresent()).toList())
            .flatMap(Succession::source)
        : announced.source();
  }

  private boolean announces(Succession succession) {
    Lineage named = succession.successor().parsedLineage();
    return named.equals(lineage)
        || (named.nextTimeline().equals(lineage)
            && candidateAt(succession.successor())
                .filter(earlier -> earlier.end().revision() < succession.startRevision())
                .isPresent());
  }

  private Optional<Candidate> candidateAt(Position position) {
    return candidates.stream()
        .filter(one -> one.lineage().equals(position.parsedLineage()))
        .findFirst();
  }

  /** Of several lineages whose history the base has, the one that it has most of is its source. */
  private Finding infer(String source) throws IOException {
    Set<Long> forks = new HashSet<>();
    candidates.forEach(one -> forks.add(overlap(one)));
    candidates.forEach(one -> forks.addAll(one.restored()));
    SharedHistory shared = SharedHistory.read(origins.log(lineage).unauthenticated(), base, forks);
    Optional<Finding> restored = latestRestore(shared);
    Optional<Candidate> replaced = replaced(source);
    long restoredUpTo = restored.map(Finding::revision).orElse(0L);
    // A raised revision passes the end of a lineage without having any of its later changes.
    Predicate<Candidate> goesFurther =
        one ->
            overlap(one) > restoredUpTo
                && (restored.isEmpty() || shared.hasChangeBetween(restoredUpTo, overlap(one)));
    if (replaced.filter(goesFurther).isPresent() && continues(replaced.get(), shared)) {
      return new Finding(Relation.CONTINUES, replaced, overlap(replaced.get()));
    }
    for (Candidate one : candidates) {
      boolean whole = one.end().revision() <= base.state().revision();
      if ((whole || (replaced.isEmpty() && restored.isEmpty()))
          && goesFurther.test(one)
          && shared.upTo(overlap(one), one.index()) == Match.SAME) {
        return new Finding(
            whole ? Relation.CONTINUES : Relation.COPY, Optional.of(one), overlap(one));
      }
    }
    // An unused cluster had nothing to lose.
    Relation otherwise =
        replaced
            .map(one -> one.end().revision() <= 1 ? Relation.CONTINUES : Relation.REPLACES)
            .orElse(Relation.NONE);
    return restored.orElse(new Finding(otherwise, replaced, 0));
  }

  private Optional<Finding> latestRestore(SharedHistory shared) throws IOException {
    Optional<Finding> latest = Optional.empty();
    for (Candidate one : candidates) {
      for (long revision : one.restored()) {
        if (revision > latest.map(Finding::revision).orElse(0L)
            && (shared.forksAt(revision, one.index()) || hasBumpOf(one, revision, shared))) {
          latest = Optional.of(new Finding(Relation.RESTORED, Optional.of(one), revision));
        }
      }
    }
    return latest;
  }

  /** A point without keys leaves no rows to compare, so only its recorded bump identifies it. */
  private static boolean hasBumpOf(Candidate one, long revision, SharedHistory shared)
      throws IOException {
    Optional<Long> bump = shared.bumpAfterNoKeys(revision);
    return bump.isPresent()
        && new ClusterStarts(one.index().log())
            .list().stream()
                .anyMatch(
                    start -> start.revision() == revision && start.startRevision() == bump.get());
  }

  private void collect(List<Lineage> all, List<Succession> successions) throws IOException {
    Set<Lineage> earlier = recordedEarlier(successions);
    for (Lineage other : all) {
      if (isOwnCluster(other) && other.timeline() >= lineage.timeline()) {
        continue;
      }
      RecoveryPointIndex index = RecoveryPointIndex.read(origins.log(other).unauthenticated());
      Optional<RecoverableRange> newest = index.newest().filter(this::hasSamePrefix);
      if (newest.isPresent()
          && (isOwnCluster(other)
              || earlier.contains(other)
              || !beginOf(index).isAfter(base.state().at()))) {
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

  /** Returns the lineages that records put before this one, whatever the clocks say. */
  private Set<Lineage> recordedEarlier(List<Succession> successions) {
    Set<Lineage> earlier = new HashSet<>();
    boolean hasBegun = false;
    for (Succession one : successions) {
      List<Lineage> replaced = one.replaced().stream().map(Position::parsedLineage).toList();
      hasBegun |=
          replaced.stream()
              .anyMatch(old -> isOwnCluster(old) && old.timeline() >= lineage.timeline());
      if (isOwnCluster(one.successor().parsedLineage())) {
        earlier.addAll(replaced);
        one.source().ifPresent(source -> earlier.add(source.parsedLineage()));
      } else if (!hasBegun
          && replaced.stream().anyMatch(old -> isOwnCluster(old) || earlier.contains(old))) {
        // It took the place of an earlier timeline, or of that one's successor.
        earlier.add(one.successor().parsedLineage());
      }
    }
    return earlier;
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

  /**
   * Returns the lineage in whose place the cluster now stands. Its id only leads to its history: a
   * cluster that was restored under another id gets the first one again when it starts empty.
   */
  private Optional<Candidate> replaced(String source) throws IOException {
    Optional<Candidate> known = byIdOrSource(source);
    if (known.isEmpty() || candidates.stream().allMatch(one -> isOwnCluster(one.lineage()))) {
      return known;
    }
    Lineage start = known.get().lineage();
    List<Lineage> inUse =
        ClusterHistory.of(origins, start, candidates.stream().map(Candidate::lineage).toList())
            .headsAfter(start)
            .stream()
            .map(LineageOutline::lineage)
            .toList();
    for (Candidate one : candidates) {
      // If the cluster has moved, what starts on its old machines does not replace it.
      if (inUse.contains(one.lineage()) && (hasSource(one, source) || hasSameOwner(one))) {
        return Optional.of(one);
      }
    }
    return known;
  }

  private static boolean hasSource(Candidate one, String source) throws IOException {
    return new CheckResults(one.index().log())
        .audit()
        .filter(last -> last.source().equals(source))
        .isPresent();
  }

  /** Compares names and endpoints, which stay the same when another host takes over the backup. */
  private boolean hasSameOwner(Candidate one) throws IOException {
    OwnerRecords owners = new OwnerRecords(origins);
    return hasEnded(one)
        && owners.read(lineage).aliases().stream()
            .limit(1)
            .anyMatch(owners.read(one.lineage())::recognizes);
  }

  private boolean hasEnded(Candidate one) {
    return !one.end().at().isAfter(base.state().at());
  }

  private Optional<Candidate> byIdOrSource(String source) throws IOException {
    Optional<Candidate> sameId =
        candidates.stream()
            .filter(one -> isOwnCluster(one.lineage()))
            .max(Comparator.comparing(Candidate::lineage));
    if (sameId.isPresent() || lineage.timeline() > 1) {
      return sameId;
    }
    for (Candidate one : candidates) {
      if (hasEnded(one) && hasSource(one, source)) {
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
        || (match == Match.UNKNOWN && (isAfterDamage() || wasLeftUnauthenticated(replaced)));
  }

  /** Whether the agent has left that timeline because the keyset does not vouch for it. */
  private boolean wasLeftUnauthenticated(Candidate before) throws IOException {
    if (!before.lineage().nextTimeline().equals(lineage)
        || base.base().orElseThrow().reason() == Reason.DIVERGED) {
      return false;
    }
    try {
      ResumePosition.requireVouched(origins.log(before.lineage()), before.index().lastSeq());
      return false;
    } catch (LodestoneException e) {
      SharedHistory.requireReachable(e);
      return e instanceof UnauthenticatedException;
    }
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
