package io.lodestone.repository.deletions;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the mass deletions of a lineage: those that agents have reported, and those that the same
 * rule finds in the backup after the last report. Confined to one thread.
 */
public final class DeletionHistory {
  private final DeletionReports reports;
  private final DeletionRule rule;
  private final RecoveryPointIndex index;

  /** The ranges after which retention has removed nothing. */
  private final List<RecoverableRange> unthinned;

  private final boolean hasPredecessor;

  public DeletionHistory(Repository repository, Lineage lineage) throws IOException {
    this.reports = new DeletionReports(repository, lineage);
    this.rule = reports.rule();
    this.index = repository.source(lineage).recoveryPoints();
    this.unthinned = index.recoverable().stream().filter(index::isCompleteFrom).toList();
    this.hasPredecessor =
        new Origins(index.log()).of(lineage).flatMap(LineageOrigin::predecessor).isPresent();
  }

  /**
   * Returns the last mass deletion that can be restored and some before it, the oldest first.
   *
   * @param searchAfter the revision up to which only reports count; 0 to search the whole backup
   */
  public List<DeletionIncident> find(long searchAfter) throws IOException, InterruptedException {
    List<DeletionIncident> found = new ArrayList<>();
    for (DeletionIncident report : reports.list()) {
      if (index.findCovering(report.revision()).isPresent()) {
        found.add(report.description().equals(DeletionReports.UNNAMED) ? named(report) : report);
      }
    }
    if (unthinned.isEmpty()) {
      return found;
    }
    // The history within a successor's first base belongs to its predecessor.
    RecoverableRange oldest = unthinned.get(0);
    long earliest =
        Math.max(
            Math.max(1, searchAfter),
            hasPredecessor ? oldest.base().state().revision() : oldest.firstRevision());
    if (found.isEmpty()) {
      return searchBackwards(earliest);
    }
    DeletionIncident last = found.get(found.size() - 1);
    try {
      if (found.addAll(search(Math.max(earliest, last.revision()), last.revision()))) {
        // A short-lived namespace raises no alarm, and the person may mean the one that did.
        annotateLast(
            found, "the last alarm was for the deletion after revision " + last.revision());
      }
    } catch (LodestoneException e) {
      annotateLast(found, "later ones may be hidden by damage: " + Damage.orRethrow(e).message());
    }
    return found;
  }

  private static void annotateLast(List<DeletionIncident> found, String note) {
    DeletionIncident last = found.remove(found.size() - 1);
    found.add(
        new DeletionIncident(last.revision(), last.at(), last.description() + " (" + note + ")"));
  }

  /** Goes back one base, then twice as many each time, until it finds a deletion. */
  private List<DeletionIncident> searchBackwards(long earliest)
      throws IOException, InterruptedException {
    for (int back = 1; back < unthinned.size(); back *= 2) {
      LogState base = unthinned.get(unthinned.size() - back).base().state();
      if (base.revision() <= earliest) {
        break;
      }
      List<DeletionIncident> found = search(base.revision(), 0);
      // One that is close to the base may have begun before it.
      if (!found.isEmpty()
          && found
              .get(found.size() - 1)
              .at()
              .isAfter(base.at().plus(DeclineTracker.MARKING).plus(DeclineTracker.PAUSE))) {
        return found;
      }
    }
    return search(earliest, 0);
  }

  private List<DeletionIncident> search(long after, long reported)
      throws IOException, InterruptedException {
    List<RecoverableRange> ranges = from(unthinned, after);
    DeletionReplay replay = new DeletionReplay(rule, after, ranges.get(0).base().state().at());
    replay.skipIncidentAfter(reported);
    new DeletionScan(index, replay, () -> false).run(ranges);
    return replay.found().stream().filter(one -> one.revision() > reported).toList();
  }

  /** Finds out what was deleted after an older agent's mark, if the log still tells. */
  private DeletionIncident named(DeletionIncident mark) throws IOException, InterruptedException {
    RecoverableRange range = from(index.recoverable(), mark.revision()).get(0);
    DeletionReplay replay = new DeletionReplay(rule, mark.revision(), range.base().state().at());
    try {
      new DeletionScan(
              index, replay, () -> !replay.found().isEmpty() || replay.time().isAfter(mark.at()))
          .run(List.of(range));
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e); // The mark is valid without a name.
    }
    return replay.found().stream()
        .filter(one -> one.revision() == mark.revision())
        .findFirst()
        .orElse(mark);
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
