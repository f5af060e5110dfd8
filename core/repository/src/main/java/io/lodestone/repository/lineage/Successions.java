package io.lodestone.repository.lineage;

import com.google.common.collect.Lists;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Succession.Cause;
import io.lodestone.repository.lineage.Succession.Position;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Records which cluster has taken the place of which. {@code LineageResolver} reads the current
 * lineage from these records. Each method may be repeated, and needs no keyset. Thread-safe.
 */
@NullMarked
public final class Successions {
  private static final int UNUSED_RESTORES = 8;

  private final Repository repository;
  private final Origins origins;

  public Successions(Repository repository) {
    this.repository = repository;
    this.origins = repository.origins();
  }

  /**
   * A cluster that is about to take another's place.
   *
   * @param of any lineage of the history that it continues
   * @param clusterId as in {@link Lineage#clusterId}
   * @param sourceRevision the revision of {@code of} that it was made from; empty for other data
   * @param replacedRevision the highest revision that the replaced cluster is known to have; its
   *     backup may still be behind that
   */
  public record NewCluster(
      Cause cause,
      Lineage of,
      long clusterId,
      long startRevision,
      OptionalLong sourceRevision,
      long replacedRevision) {}

  /** Records a new cluster, unless its backup has begun. Call it before that cluster starts. */
  public void record(NewCluster cluster, Instant now) throws IOException {
    Position successor = endOf(cluster.clusterId());
    if (successor.revision() >= cluster.startRevision()) {
      return;
    }
    Optional<Position> source =
        cluster.sourceRevision().stream()
            .mapToObj(revision -> new Position(cluster.of().toString(), revision, now))
            .findFirst();
    ClusterHistory history = history(cluster.of());
    append(
        history,
        new Succession(
            cluster.cause(),
            now,
            successor,
            cluster.startRevision(),
            replaced(history, cluster.of(), cluster.clusterId(), cluster.replacedRevision()),
            source));
    if (cluster.cause() == Cause.RESTORE) {
      forgetUnusedRestores();
    }
  }

  /** Test restores must not make the history ever longer to read. */
  private void forgetUnusedRestores() throws IOException {
    Set<Long> backedUp =
        repository.lineages().stream().map(Lineage::clusterId).collect(Collectors.toSet());
    new SuccessionLog(origins)
        .deleteAllButNewest(
            UNUSED_RESTORES,
            one ->
                one.cause() == Cause.RESTORE
                    && !backedUp.contains(one.successor().parsedLineage().clusterId()));
  }

  /**
   * Records that a cluster is made from this revision. Its backup then counts as the successor of
   * the lineage, and not as a loss of the later revisions. A failure to write is a warning.
   */
  public void recordRestore(Lineage lineage, long revision, Clock clock) {
    OptionalWrites.tryWrite(
        "the restore",
        repository.warnings(),
        () -> origins.recordRestore(lineage, revision, clock.instant()));
  }

  /**
   * Records that the clients have left one cluster for another that continues it.
   *
   * @param revision the last one of the cluster that they have left
   */
  public void recordMove(long fromClusterId, long toClusterId, long revision, Instant now)
      throws IOException {
    Optional<Lineage> from = repository.newest(fromClusterId);
    if (from.isEmpty()) {
      return;
    }
    ClusterHistory history = history(from.get());
    Optional<Succession> last = lastOf(history, from.get()).filter(one -> one.cause().isMove());
    if (last.filter(one -> leadsTo(one, toClusterId)).isPresent()) {
      return;
    }
    boolean back =
        last.filter(one -> one.cause() == Cause.CUTOVER && hasReplaced(one, toClusterId))
            .isPresent();
    append(
        history,
        new Succession(
            back ? Cause.ROLLBACK : Cause.CUTOVER,
            now,
            endOf(toClusterId),
            revision,
            replaced(history, from.get(), toClusterId, revision),
            Optional.empty()));
  }

  /** Returns the lineage that was in use when a cluster was recorded to take its place. */
  public Optional<Lineage> replacedBy(long clusterId) throws IOException {
    return new SuccessionLog(origins)
        .read().stream()
            .filter(one -> leadsTo(one, clusterId))
            .reduce((earlier, later) -> later)
            .flatMap(one -> one.replaced().stream().reduce((earlier, later) -> later))
            .map(Position::parsedLineage);
  }

  /** Records that a cluster is put back as it was, in the place of a recovered one. */
  public void recordReturn(long undoneClusterId, long clusterId, Instant now) throws IOException {
    Optional<Lineage> old = replacedBy(undoneClusterId);
    if (old.isPresent()) {
      ClusterHistory history = history(old.get());
      append(
          history,
          new Succession(
              Cause.UNDO,
              now,
              endOf(clusterId),
              0,
              replaced(history, old.get(), clusterId, 0),
              Optional.empty()));
    }
  }

  /**
   * Records the succession that inference shows, so that it no longer depends on clocks and fences.
   * An agent calls this for the lineage that it writes, once that has its origin.
   *
   * @return false if another lineage is, or may be, in use instead
   */
  public boolean recordObserved(Lineage lineage, Instant now) throws IOException {
    if (repository.lineages().stream().allMatch(one -> one.clusterId() == lineage.clusterId())) {
      return true;
    }
    ClusterHistory history = history(lineage);
    List<LineageOutline> heads = history.heads();
    if (heads.size() > 1 || !heads.get(0).lineage().equals(lineage)) {
      return false;
    }
    List<Position> unrecorded =
        history.headsOf(history.before(lineage)).stream()
            .filter(old -> old.lineage().clusterId() != lineage.clusterId())
            .filter(old -> !history.isRecordedAfter(lineage, old.lineage()))
            .map(LineageOutline::end)
            .toList();
    if (!unrecorded.isEmpty()
        && lastOf(history, lineage)
            .filter(last -> last.successor().parsedLineage().equals(lineage))
            .isEmpty()) {
      LineageOutline own = heads.get(0);
      // A lineage that has begun since the others ended has been in use from its beginning.
      boolean isNew = history.before(lineage).stream().allMatch(own::beganAfter);
      append(
          history,
          new Succession(
              isNew && own.wasRestored() ? Cause.RESTORE : Cause.OBSERVATION,
              now,
              isNew ? new Position(lineage.toString(), 0, Instant.EPOCH) : own.end(),
              isNew ? own.start().revision() : 0,
              unrecorded,
              Optional.empty()));
    }
    return true;
  }

  /**
   * Records that a person has chosen one of several lineages that may be in use.
   *
   * @return the others; none if there was no doubt, or if the lineage is not among them
   */
  public List<Lineage> recordChoice(Lineage lineage, Instant now) throws IOException {
    ClusterHistory history = history(lineage);
    List<Position> others = new ArrayList<>();
    history.heads().forEach(head -> others.add(head.end()));
    Position chosen = LineageOutline.read(origins, lineage).end();
    if (!others.remove(chosen)) {
      return List.of();
    }
    others.addAll(unrelatedHeads(lineage));
    append(history, new Succession(Cause.CHOICE, now, chosen, 0, others, Optional.empty()));
    return others.stream().map(Position::parsedLineage).toList();
  }

  /** The heads of other histories whose cluster has the name or an endpoint of this one. */
  private List<Position> unrelatedHeads(Lineage lineage) throws IOException {
    List<ConfiguredCluster> names = new OwnerRecords(repository.origins()).read(lineage).aliases();
    List<Position> heads = new ArrayList<>();
    for (ClusterHistory other : ClusterHistory.read(origins, repository.lineages())) {
      for (LineageOutline head : other.has(lineage) ? List.<LineageOutline>of() : other.heads()) {
        LineageOwner owner = new OwnerRecords(repository.origins()).read(head.lineage());
        if (head.hasBegun()
            && names.stream()
                .anyMatch(name -> owner.fit(name).compareTo(LineageOwner.Fit.ENDPOINT) >= 0)) {
          heads.add(head.end());
        }
      }
    }
    return heads;
  }

  /**
   * Returns the ended lineages of the cluster that {@code current} backs up, the oldest first. A
   * cluster with another name from which this one was merely cloned is not among them.
   */
  public List<Lineage> before(Lineage current) throws IOException {
    return repository.lineages().size() < 2
        ? List.of()
        : history(current).before(current).stream().map(LineageOutline::lineage).toList();
  }

  /** Returns the succession that has ended each lineage of a history, where one is recorded. */
  public Map<Lineage, Succession> endings(Lineage current) throws IOException {
    ClusterHistory history = history(current);
    Map<Lineage, Succession> endings = new HashMap<>();
    for (Succession one : history.successions()) {
      if (history.isInEffect(one)) {
        // A rollback puts an ended lineage back into service.
        endings.remove(one.successor().parsedLineage());
        one.replaced().forEach(old -> endings.put(old.parsedLineage(), one));
      }
    }
    return endings;
  }

  /**
   * Returns whether a cluster other than this one has entered the history of a lineage at or above
   * a revision. A restore counts only once its cluster is backed up, since it may have been a test.
   * So does a recovery or promotion after which the original cluster has continued.
   */
  public boolean hasStartAbove(Lineage lineage, long clusterId, long revision) throws IOException {
    Predicate<Succession> above =
        one -> one.startRevision() >= revision && !leadsTo(one, clusterId);
    if (new SuccessionLog(origins).read().stream().noneMatch(above)) {
      return false;
    }
    ClusterHistory history = ClusterHistory.of(origins, lineage, repository.lineages());
    for (Succession one : Lists.reverse(history.successions())) {
      if (leadsTo(one, clusterId)) {
        return false; // The cluster has taken over again, as by a rollback.
      }
      if (above.test(one) && history.mayHaveTakenPlace(one)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the lineages that may be in use now in the place of {@code lineage}, or itself. */
  public List<Lineage> inUse(Lineage lineage) throws IOException {
    return history(lineage).headsAfter(lineage).stream().map(LineageOutline::lineage).toList();
  }

  /**
   * Returns the last succession up to a time, if it has taken the cluster back from the end of
   * {@code lineage} to an earlier point, and nothing has been backed up since.
   */
  public Optional<Succession> rollbackWithoutBackup(Lineage lineage, Instant time)
      throws IOException {
    Optional<Succession> last =
        new SuccessionLog(origins)
            .read().stream()
                .filter(one -> one.cause().isCertain() && !one.at().isAfter(time))
                .filter(
                    one ->
                        leadsTo(one, lineage.clusterId()) || hasReplaced(one, lineage.clusterId()))
                .reduce((earlier, later) -> later)
                .filter(one -> one.source().isPresent() && !leadsTo(one, lineage.clusterId()));
    if (last.isEmpty()) {
      return last;
    }
    Position source = last.get().source().orElseThrow();
    Position end = LineageOutline.read(origins, lineage).end();
    boolean isEarlier =
        !source.lineage().equals(end.lineage()) || source.revision() < end.revision();
    return isEarlier && !end.at().isAfter(last.get().at()) ? last : Optional.empty();
  }

  /** The history of a lineage, without those that have not begun or belong to other clusters. */
  private ClusterHistory history(Lineage lineage) throws IOException {
    ClusterHistory whole = ClusterHistory.of(origins, lineage, repository.lineages());
    LineageOwner owner = new OwnerRecords(repository.origins()).read(lineage);
    Set<Lineage> own = new HashSet<>(Set.of(lineage));
    for (LineageOutline one : whole.members()) {
      if (one.hasBegun()
          && (own.contains(one.lineage())
              || !new OwnerRecords(repository.origins())
                  .read(one.lineage())
                  .isOtherClusterThan(owner))) {
        own.add(one.lineage());
      }
    }
    return whole.only(one -> own.contains(one.lineage())).orElseThrow();
  }

  private static List<Position> replaced(
      ClusterHistory history, Lineage of, long successorId, long knownRevision) {
    return history.headsAfter(of).stream()
        .filter(head -> head.lineage().clusterId() != successorId)
        .map(LineageOutline::end)
        .map(end -> new Position(end.lineage(), Math.max(end.revision(), knownRevision), end.at()))
        .toList();
  }

  /** The end of a cluster's newest timeline; revision 0 if it has no backup. */
  private Position endOf(long clusterId) throws IOException {
    Lineage lineage = repository.newest(clusterId).orElse(new Lineage(clusterId, 1));
    return LineageOutline.read(origins, lineage).end();
  }

  private static Optional<Succession> lastOf(ClusterHistory history, Lineage lineage) {
    return history.chainOf(lineage).stream().reduce((earlier, later) -> later);
  }

  private static boolean leadsTo(Succession succession, long clusterId) {
    return succession.successor().parsedLineage().clusterId() == clusterId;
  }

  private static boolean hasReplaced(Succession succession, long clusterId) {
    return succession.replaced().stream()
        .anyMatch(old -> old.parsedLineage().clusterId() == clusterId);
  }

  /** Leaves out a succession that replaces nothing, or that repeats the last one. */
  private void append(ClusterHistory history, Succession next) throws IOException {
    boolean repeats =
        lastOf(history, next.successor().parsedLineage())
            .filter(last -> last.cause() == next.cause())
            .filter(last -> last.successor().equals(next.successor()))
            .filter(last -> last.replaced().equals(next.replaced()))
            .isPresent();
    if (!repeats && !next.replaced().isEmpty()) {
      new SuccessionLog(origins).append(next);
    }
  }
}
