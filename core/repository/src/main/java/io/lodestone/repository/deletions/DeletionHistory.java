package io.lodestone.repository.deletions;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import io.lodestone.repository.deletions.DeletionFinder.Start;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lists the mass deletions of a lineage. It applies the alarm's rule to the log, and asks the
 * {@link DeletionFinder} where each began. The agents' reports stand in only where it has not read
 * the log. Confined to one thread.
 */
public final class DeletionHistory {
  private static final int MOST_LISTED = 10;
  private static final int MOST_MARKS = 3;

  /** Mass deletions that are this close may be parts of one accident. */
  private static final Duration SAME_ACCIDENT = Duration.ofMinutes(10);

  private final Backup backup;
  private final DeletionReports reports;
  private final DeletionRule rule;

  /** The ranges after which retention has removed nothing. */
  private final List<RecoverableRange> unthinned;

  private final boolean hasPredecessor;

  /**
   * A mass deletion.
   *
   * @param start empty if only an agent's report shows it
   * @param mayHideLater whether damage may hide a later one
   */
  public record Found(DeletionIncident incident, Optional<Start> start, boolean mayHideLater) {
    /** Sentences on what is uncertain about its start. */
    public List<String> doubts() {
      if (start.isEmpty()) {
        return List.of();
      }
      Deletion own = start.get().own();
      Deletion widest = start.get().widest();
      List<String> doubts = new ArrayList<>(own.doubts());
      if (widest.before() < own.before()) {
        doubts.add(
            "this includes what was deleted just before, such as "
                + widest.first().get(0)
                + "; revision "
                + own.before()
                + " leaves that out");
      }
      if (widest.capturedLate()) {
        doubts.add(
            "the deletion happened before the time that is shown, while the backup was behind");
      }
      return doubts;
    }
  }

  /** What the log has after a revision; {@code through} is where the last was noticed. */
  private record Search(long after, List<Found> found, long through) {}

  public DeletionHistory(Repository repository, Lineage lineage) throws IOException {
    this.reports = new DeletionReports(repository, lineage);
    this.rule = reports.rule();
    Path spool = Path.of(System.getProperty("java.io.tmpdir"));
    this.backup = Backup.open(repository, lineage, spool, LogWalk.OBJECTS_AHEAD);
    RecoveryPointIndex index = backup.index();
    this.unthinned = index.recoverable().stream().filter(index::isCompleteFrom).toList();
    this.hasPredecessor =
        new Origins(index.log()).of(lineage).flatMap(LineageOrigin::predecessor).isPresent();
  }

  /**
   * Returns the last mass deletion that can be restored and some before it, the oldest first.
   *
   * @param searchAfter the revision up to which only reports count; 0 to search the whole backup
   */
  public List<Found> find(long searchAfter) throws IOException, InterruptedException {
    List<Found> reported =
        reports.list().stream()
            .filter(report -> backup.index().findCovering(report.revision()).isPresent())
            .map(report -> new Found(report, Optional.empty(), /* mayHideLater= */ false))
            .toList();
    if (unthinned.isEmpty()) {
      return reported;
    }
    try {
      return join(reported, searchBackwards(earliest(searchAfter)));
    } catch (LodestoneException e) {
      if (reported.isEmpty()) {
        throw e;
      }
      DeletionIncident last = reported.get(reported.size() - 1).incident;
      String text =
          last.description()
              + " (later ones may be hidden by damage: "
              + Damage.orRethrow(e).message()
              + ")";
      List<Found> all = new ArrayList<>(reported.subList(0, reported.size() - 1));
      all.add(
          new Found(
              new DeletionIncident(last.revision(), last.at(), text),
              Optional.empty(),
              /* mayHideLater= */ true));
      return all;
    }
  }

  /**
   * Fails unless "the last mass deletion" has one reasonable meaning for a whole cluster.
   *
   * @param found what {@link #find} has returned, at least one
   * @throws AmbiguousDeletionException with the revisions that it may mean
   */
  public void requireOneMeaning(List<Found> found) throws IOException {
    Found last = found.get(found.size() - 1);
    List<Candidate> candidates = new ArrayList<>(candidates(last));
    // A short-lived namespace raises no alarm, and the person may mean the one that did.
    Optional<DeletionIncident> alarm = reports.list().stream().reduce((earlier, later) -> later);
    Instant earliest = last.incident.at();
    for (Found other : Lists.reverse(found.subList(0, found.size() - 1))) {
      boolean isNear = other.incident.at().plus(SAME_ACCIDENT).isAfter(earliest);
      boolean isLastAlarm =
          alarm.filter(one -> one.revision() == other.incident.revision()).isPresent()
              && last.start.filter(start -> start.own().objects().isPresent()).isPresent();
      if ((isNear || isLastAlarm) && !isUndoneBefore(other, last)) {
        candidates.addAll(candidates(other));
        earliest = other.incident.at();
      }
    }
    if (last.mayHideLater) {
      throw new AmbiguousDeletionException(
          "the log is damaged, so the last mass deletion is not known", candidates);
    }
    if (last.start.isPresent()) {
      requireVisibleMark(last.start.get().own(), candidates);
    }
    OwnerMarks.possiblyWaiting(last.incident.revision() + 1, backup.contents())
        .forEach(
            (namespace, update) -> {
              String text =
                  "before an update of "
                      + ObjectStorage.DEFAULT.show(namespace)
                      + ", which is encrypted and may be Terminating";
              candidates.add(0, new Candidate(backup.lineage(), Long.toString(update - 1), text));
            });
    if (candidates.size() > 1) {
      throw new AmbiguousDeletionException(
          "'the last mass deletion' may mean several points of this cluster", candidates);
    }
  }

  /** Going back to any but the right update gives a Terminating namespace, or loses writes. */
  private void requireVisibleMark(Deletion deletion, List<Candidate> earlier) throws IOException {
    List<Long> updates = OwnerMarks.possibleMarks(deletion, backup.contents());
    if (updates.isEmpty()) {
      return;
    }
    List<Candidate> candidates = new ArrayList<>();
    for (long update : Lists.reverse(updates.subList(1, Math.min(updates.size(), MOST_MARKS)))) {
      String text = "before a later update of it; it may already be Terminating there";
      candidates.add(new Candidate(backup.lineage(), Long.toString(update - 1), text));
    }
    candidates.addAll(earlier);
    throw new AmbiguousDeletionException(
        "encryption at rest hides which update began the deletion of "
            + deletion.subject()
            + ", which is certainly intact at revision "
            + deletion.before(),
        candidates);
  }

  /** Whether the first keys of a deletion all exist again before a later one. */
  private boolean isUndoneBefore(Found earlier, Found later) throws IOException {
    if (earlier.start.isEmpty()) {
      return false;
    }
    BackupState state = backup.contents().at(later.incident.revision());
    for (ByteString key : earlier.start.get().own().sample()) {
      if (!state.has(key)) {
        return false;
      }
    }
    return true;
  }

  /** Going back before what was deleted just earlier is a choice if it loses writes. */
  private List<Candidate> candidates(Found found) {
    DeletionIncident incident = found.incident;
    String text =
        "before "
            + incident.description()
            + ", at "
            + Quantities.timeAndAge(incident.at(), Instant.now());
    String at = Long.toString(incident.revision());
    if (found.start.filter(Start::losesWrites).isEmpty()) {
      return List.of(new Candidate(backup.lineage(), at, text));
    }
    Start start = found.start.get();
    return List.of(
        new Candidate(backup.lineage(), Long.toString(start.own().before()), text),
        new Candidate(
            backup.lineage(),
            at,
            "also before the deletion of "
                + start.widest().first().get(0)
                + ", and without the writes since"));
  }

  /** The history within a successor's first base belongs to its predecessor. */
  private long earliest(long searchAfter) {
    RecoverableRange oldest = unthinned.get(0);
    return Math.max(
        Math.max(1, searchAfter),
        hasPredecessor ? oldest.base().state().revision() : oldest.firstRevision());
  }

  /** The log's answer replaces a report, whose revision an earlier build may have guessed. */
  private static List<Found> join(List<Found> reported, Search search) {
    long searched =
        Math.min(
            search.after,
            search.found.stream()
                .mapToLong(one -> one.incident.revision())
                .min()
                .orElse(Long.MAX_VALUE));
    List<Found> all = new ArrayList<>(search.found);
    reported.stream()
        .filter(
            one -> one.incident.revision() < searched || one.incident.revision() >= search.through)
        .forEach(all::add);
    all.sort(Comparator.comparingLong(one -> one.incident.revision()));
    return all;
  }

  /** Goes back one base, then twice as many each time, until it has all of a deletion. */
  private Search searchBackwards(long earliest) throws IOException, InterruptedException {
    for (int back = 1; back < unthinned.size(); back *= 2) {
      long base = unthinned.get(unthinned.size() - back).base().state().revision();
      if (base <= earliest) {
        break;
      }
      Search search = search(base);
      if (!search.found.isEmpty()
          && search.found.get(search.found.size() - 1).incident.revision() >= base) {
        return search;
      }
    }
    return search(earliest);
  }

  private Search search(long after) throws IOException, InterruptedException {
    List<MassDeletion> noticed = DeletionReplay.find(backup, rule, from(unthinned, after), after);
    NavigableMap<Long, Found> found = new TreeMap<>();
    long through = 0;
    for (MassDeletion mass :
        noticed.subList(Math.max(0, noticed.size() - MOST_LISTED), noticed.size())) {
      Optional<Start> start = new DeletionFinder(backup).startOf(mass, rule);
      if (start.isPresent()) {
        Deletion widest = start.get().widest();
        found.putIfAbsent(
            widest.before(), new Found(mass.toIncident(widest), start, /* mayHideLater= */ false));
        through = mass.revision();
      }
    }
    return new Search(after, List.copyOf(found.values()), through);
  }

  /** Drops the ranges that a later base at or below {@code revision} makes unnecessary. */
  private static List<RecoverableRange> from(List<RecoverableRange> ranges, long revision) {
    int first = 0;
    while (first + 1 < ranges.size()
        && ranges.get(first + 1).base().state().revision() <= revision) {
      first++;
    }
    return ranges.subList(first, ranges.size());
  }
}
