package io.lodestone.repository.deletions;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lists the mass deletions of a lineage. It applies the alarm's rule to the log, and asks the
 * {@link DeletionFinder} where each began. The agents' reports stand in only where it has not read
 * the log. Confined to one thread.
 */
public final class DeletionHistory {
  private static final int MOST_LISTED = 10;

  private final DeletionReports reports;
  private final DeletionRule rule;
  private final RecoveryPointIndex index;
  private final DeletionFinder finder;

  /** The ranges after which retention has removed nothing. */
  private final List<RecoverableRange> unthinned;

  private final boolean hasPredecessor;

  /** A mass deletion, and sentences on what is uncertain about its start. */
  public record Found(DeletionIncident incident, List<String> doubts) {
    Found annotated(String note) {
      String text = incident.description() + " (" + note + ")";
      return new Found(new DeletionIncident(incident.revision(), incident.at(), text), doubts);
    }
  }

  /** What the log has after a revision; {@code through} is where the last was noticed. */
  private record Search(long after, List<Found> found, long through) {}

  public DeletionHistory(Repository repository, Lineage lineage) throws IOException {
    this.reports = new DeletionReports(repository, lineage);
    this.rule = reports.rule();
    this.index = repository.source(lineage).recoveryPoints();
    this.finder =
        new DeletionFinder(repository, lineage, Path.of(System.getProperty("java.io.tmpdir")));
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
            .filter(report -> index.findCovering(report.revision()).isPresent())
            .map(report -> new Found(report, List.of()))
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
      return annotateLast(
          reported, "later ones may be hidden by damage: " + Damage.orRethrow(e).message());
    }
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
    if (reported.isEmpty() || all.size() < 2) {
      return all;
    }
    // A short-lived namespace raises no alarm, and the person may mean the one that did.
    DeletionIncident alarm = reported.get(reported.size() - 1).incident;
    DeletionIncident last = all.get(all.size() - 1).incident;
    return alarm.revision() < last.revision() && !alarm.description().equals(last.description())
        ? annotateLast(
            all, "the last alarm was for the deletion after revision " + alarm.revision())
        : all;
  }

  private static List<Found> annotateLast(List<Found> found, String note) {
    List<Found> annotated = new ArrayList<>(found);
    annotated.set(found.size() - 1, found.get(found.size() - 1).annotated(note));
    return annotated;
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
    List<RecoverableRange> ranges = from(unthinned, after);
    DeletionReplay replay = new DeletionReplay(rule, after, ranges.get(0).base().state().at());
    new DeletionScan(index, replay).run(ranges);
    List<MassDeletion> noticed = replay.found();
    NavigableMap<Long, Found> found = new TreeMap<>();
    long through = 0;
    for (MassDeletion mass :
        noticed.subList(Math.max(0, noticed.size() - MOST_LISTED), noticed.size())) {
      Optional<Deletion> start = finder.startOf(mass, rule);
      if (start.isPresent()) {
        found.putIfAbsent(
            start.get().before(), new Found(mass.toIncident(start.get()), doubts(start.get())));
        through = mass.revision();
      }
    }
    return new Search(after, List.copyOf(found.values()), through);
  }

  private static List<String> doubts(Deletion start) {
    String late =
        "the deletion happened before the time that is shown, while the backup was behind";
    return Stream.concat(
            start.doubts().stream(), Stream.of(late).filter(any -> start.capturedLate()))
        .toList();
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
