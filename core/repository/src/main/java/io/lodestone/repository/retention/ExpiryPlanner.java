package io.lodestone.repository.retention;

import com.google.common.collect.Comparators;
import io.lodestone.api.CorruptDataException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.retention.ExpiryPlan.Kept;
import io.lodestone.repository.retention.ExpiryPlan.Point;
import io.lodestone.repository.retention.ExpiryPlan.Stale;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which entries of a backup log the retention policy no longer needs. To keep a point in
 * time, it keeps the last base (full snapshot) before that point, and the log from there to the
 * point. The newest base and everything after it always stay. Confined to one thread.
 */
public final class ExpiryPlanner {
  private final EntryLog log;
  private final Lineage lineage;
  private final List<Mark> marks;
  private final List<SpanName> spans;
  private final RecoveryPointIndex recoveryPoints;
  private final List<Point> points = new ArrayList<>();

  /** The last entry to keep after each base, by the base's seq. */
  private final NavigableMap<Long, Long> runs = new TreeMap<>();

  public ExpiryPlanner(EntryLog log) throws IOException {
    this.log = log;
    this.lineage = log.lineage();
    this.marks = new Marks(log).list();
    this.spans = log.allSpans();
    this.recoveryPoints = RecoveryPointIndex.read(log);
  }

  /** Plans for a lineage that has ended, as if it and its successor were one log. */
  public ExpiryPlan planBefore(RecoveryPointIndex successor, RetentionPolicy policy, Instant now)
      throws IOException {
    Instant present = endOrNow(successor, now);
    Instant from =
        new BaseAgeEstimator(successor, present).presentFor(endOrNow(recoveryPoints, now), present);
    int bases = Math.max(0, policy.bases() - successor.recoverable().size());
    return plan(new RetentionPolicy(policy.anyPoint(), policy.rules(), bases), now, from);
  }

  private static Instant endOrNow(RecoveryPointIndex index, Instant now) {
    return Comparators.min(index.newest().orElseThrow(index::empty).end().at(), now);
  }

  public ExpiryPlan plan(RetentionPolicy policy, Instant now) throws IOException {
    return plan(policy, now, endOrNow(recoveryPoints, now));
  }

  private ExpiryPlan plan(RetentionPolicy policy, Instant now, Instant from) throws IOException {
    RecoverableRange newest = recoveryPoints.newest().orElseThrow(recoveryPoints::empty);
    Optional<Damage> atEnd = recoveryPoints.damageAtEnd();
    if (atEnd.isPresent()) {
      throw new CorruptDataException(
              "nothing expires while the end of lineage "
                  + lineage
                  + " is damaged: "
                  + atEnd.get().message(),
              "take a new base, which starts a new lineage")
          .remediedBy(RepositoryRemedy.TAKE_BASE);
    }

    keep(newest, recoveryPoints.lastSeq());
    BaseAgeEstimator clock = new BaseAgeEstimator(recoveryPoints, endOrNow(recoveryPoints, now));
    for (RecoverableRange range : clock.since(from.minus(policy.anyPoint()))) {
      keep(range, range.lastSeq());
    }
    List<RecoverableRange> stretches = recoveryPoints.recoverable();
    for (RecoverableRange range :
        stretches.subList(Math.max(stretches.size() - policy.bases(), 0), stretches.size())) {
      keep(range, range.lastSeq());
    }
    keepPoints(policy, from, clock);
    for (Mark mark : marks) {
      if (!mark.hasRunOut(now)) {
        keepMarked(mark.revision());
      }
    }
    return new ExpiryPlan(lineage, from, points, kept(), stale(), marks, spans);
  }

  /** If damage has made a marked revision unreadable, all is kept that may lead to it. */
  private void keepMarked(long revision) throws IOException {
    if (recoveryPoints.damage().isEmpty() || recoveryPoints.findCovering(revision).isPresent()) {
      RecoverableRange range = recoveryPoints.covering(revision);
      keep(range, recoveryPoints.lastNeeded(range, revision));
      return;
    }
    recoveryPoints.recoverable().stream()
        .filter(range -> range.firstRevision() <= revision)
        .reduce((older, newer) -> newer)
        .ifPresent(range -> keep(range, range.lastSeq()));
  }

  private void keep(RecoverableRange range, long lastSeq) {
    runs.merge(range.base().seq(), lastSeq, Math::max);
  }

  /**
   * Of all times within one range, the last needs every entry that the others need. If a clock was
   * wrong, the complete range that may contain the time is kept.
   */
  private void keepPoints(RetentionPolicy policy, Instant from, BaseAgeEstimator clock)
      throws IOException {
    Map<RecoverableRange, Instant> last = new TreeMap<>(RecoverableRange.BY_BASE);
    for (var point : policy.points(from).entrySet()) {
      Optional<RecoverableRange> recorded = recoveryPoints.at(point.getKey());
      clock
          .at(point.getKey())
          .filter(range -> recorded.filter(range::equals).isEmpty())
          .ifPresent(range -> keep(range, range.lastSeq()));
      recorded.ifPresent(
          range -> {
            last.put(range, point.getKey());
            points.add(new Point(point.getKey(), point.getValue(), range.base().seq()));
          });
    }
    for (var needed : last.entrySet()) {
      keep(needed.getKey(), recoveryPoints.lastNeeded(needed.getKey(), needed.getValue()));
    }
  }

  private List<Kept> kept() throws IOException {
    List<Kept> kept = new ArrayList<>();
    for (var run : runs.entrySet()) {
      EntryHeader base = log.header(run.getKey());
      LogState end = log.lastReadable(run.getKey(), run.getValue()).orElse(base).state();
      kept.add(new Kept(run.getKey(), run.getValue(), end.revision(), base.state().at(), end.at()));
    }
    return kept;
  }

  private List<Stale> stale() throws IOException {
    List<Stale> stale = new ArrayList<>();
    long next = log.firstCovered(log.firstSeq().orElseThrow());
    for (var run : runs.entrySet()) {
      if (next < run.getKey()) {
        Stale range = measured(next, run.getKey() - 1);
        if (range.objects() > 0) {
          stale.add(range);
        }
      }
      next = run.getValue() + 1;
    }
    return stale;
  }

  private Stale measured(long first, long last) throws IOException {
    long objects = 0;
    long bytes = 0;
    Iterator<StoredObject> going = new SpannedObjects(log, first, last).withBases();
    while (going.hasNext()) {
      objects++;
      bytes += going.next().sizeBytes();
    }
    return new Stale(first, last, objects, bytes);
  }
}
