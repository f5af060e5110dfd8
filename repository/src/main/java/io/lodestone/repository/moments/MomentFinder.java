package io.lodestone.repository.moments;

import io.lodestone.api.KeyText;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Mark;
import io.lodestone.repository.RecoveryMoment;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositorySource;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.moments.DeletionDetector.MassDeletion;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.BrokenStreamException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the moments that matter in a lineage and its predecessors. Confined to one thread. */
public final class MomentFinder {
  /** A larger base is not read just to count its keys: a tenth of them would be many anyway. */
  private static final int MOST_COUNTED_PARTS = 1;

  private static final long UNCOUNTED = Long.MAX_VALUE / 100;

  private final Repository repository;
  private final Origins origins;
  private final Lineage current;

  public MomentFinder(Repository repository, Origins origins, Lineage current) {
    this.repository = repository;
    this.origins = origins;
    this.current = current;
  }

  /** The newest point, then the others, the latest first. */
  public List<RecoveryMoment> all() throws IOException, InterruptedException {
    List<RecoveryMoment> moments = new ArrayList<>(losses());
    moments.addAll(massDeletions());
    for (Lineage lineage : ancestry()) {
      for (Mark mark : repository.marks(lineage)) {
        moments.add(
            new RecoveryMoment(
                RecoveryMoment.Kind.MARK,
                lineage,
                mark.revision(),
                mark.markedAt(),
                mark.until().isPresent()
                    ? "before a mass deletion that the agent has reported"
                    : "a mark"));
      }
    }
    moments.sort(Comparator.comparing(RecoveryMoment::at).reversed());
    String newest = losses().isEmpty() ? "the newest state" : "the newest state, after the loss";
    end(current, RecoveryMoment.Kind.NEWEST, newest).ifPresent(moment -> moments.add(0, moment));
    return moments;
  }

  /** The ends of the lineages after which the cluster came back with less data, oldest first. */
  public List<RecoveryMoment> losses() throws IOException {
    List<RecoveryMoment> moments = new ArrayList<>();
    for (Loss loss : origins.of(current).map(LineageOrigin::losses).orElse(List.of())) {
      end(
              Lineage.parse(loss.lineage()).orElse(current),
              RecoveryMoment.Kind.BEFORE_LOSS,
              "before the cluster came back at revision " + loss.revisionAfter())
          .ifPresent(moments::add);
    }
    return moments;
  }

  private Optional<RecoveryMoment> end(Lineage lineage, RecoveryMoment.Kind kind, String text)
      throws IOException {
    return repository
        .tail(lineage)
        .map(tail -> new RecoveryMoment(kind, lineage, tail.revision(), tail.at(), text));
  }

  /**
   * The last mass deletion and others of its time, oldest first. Reads the log backwards, one base
   * after another, only as far as it must.
   */
  public List<RecoveryMoment> massDeletions() throws IOException, InterruptedException {
    for (Lineage lineage : ancestry()) {
      List<MassDeletion> found = massDeletions(lineage);
      if (!found.isEmpty()) {
        return found.stream().map(deletion -> moment(lineage, deletion)).toList();
      }
    }
    return List.of();
  }

  private static RecoveryMoment moment(Lineage lineage, MassDeletion deletion) {
    String where =
        deletion.prefix().isEmpty() ? "" : " that begin with " + KeyText.of(deletion.prefix());
    return new RecoveryMoment(
        RecoveryMoment.Kind.BEFORE_MASS_DELETION,
        lineage,
        deletion.before().revision(),
        deletion.before().at(),
        "before " + deletion.keys() + " keys" + where + " were deleted");
  }

  private List<Lineage> ancestry() throws IOException {
    List<Lineage> lineages = new ArrayList<>();
    Optional<Lineage> next = Optional.of(current);
    while (next.isPresent() && !lineages.contains(next.get())) {
      lineages.add(next.get());
      next = origins.of(next.get()).flatMap(LineageOrigin::predecessor).flatMap(Lineage::parse);
    }
    return lineages;
  }

  private List<MassDeletion> massDeletions(Lineage lineage)
      throws IOException, InterruptedException {
    RecoveryPointIndex index = RecoveryPointIndex.read(origins.log(lineage));
    List<RecoverableRange> ranges =
        index.recoverable().stream().filter(index::isCompleteFrom).toList();
    List<MassDeletion> found = List.of();
    for (int back = 1; back < 2 * ranges.size(); back *= 2) {
      List<RecoverableRange> scanned =
          ranges.subList(Math.max(0, ranges.size() - back), ranges.size());
      found = scan(repository.source(lineage), scanned);
      // One that is close to the base may have begun before it.
      Instant certain =
          scanned
              .get(0)
              .base()
              .state()
              .at()
              .plus(DeletionDetector.MARKING)
              .plus(DeletionDetector.PAUSE);
      if (!found.isEmpty() && found.get(found.size() - 1).before().at().isAfter(certain)) {
        break;
      }
    }
    return found;
  }

  private static List<MassDeletion> scan(RepositorySource source, List<RecoverableRange> ranges)
      throws IOException, InterruptedException {
    LogState start = ranges.get(0).base().state();
    long keys = UNCOUNTED;
    if (ranges.get(0).base().parts().size() <= MOST_COUNTED_PARTS || hasGap(ranges)) {
      try (RevisionStream base = source.at(start.revision()).openAtBase(Reason.INITIAL)) {
        keys = readBase(base).keys();
      }
    }
    DeletionDetector detector =
        new DeletionDetector(new Complete(start.revision(), start.at()), keys);
    try (RevisionStream changes = source.openAfter(start.revision())) {
      for (StreamItem item = changes.next(); !(item instanceof End); item = changes.next()) {
        if (item instanceof RevisionRecord row) {
          detector.row(row);
        } else if (item instanceof Complete mark) {
          detector.complete(mark);
        } else if (item instanceof BaseStart) {
          CountedBase base = readBase(changes);
          detector.gap(base.mark(), base.keys());
        }
      }
    }
    return detector.finish();
  }

  /** Whether a base has revisions that the log before it lacks. */
  private static boolean hasGap(List<RecoverableRange> ranges) {
    return IntStream.range(1, ranges.size())
        .anyMatch(
            i -> ranges.get(i).base().state().revision() > ranges.get(i - 1).end().revision());
  }

  private record CountedBase(Complete mark, long keys) {}

  private static CountedBase readBase(RevisionStream stream)
      throws IOException, InterruptedException {
    long keys = 0;
    long compacted = -1;
    while (true) {
      StreamItem item = stream.next();
      if (item instanceof Complete mark) {
        return new CountedBase(mark, keys);
      } else if (item instanceof RevisionRecord row) {
        keys += DeletionDetector.change(row, compacted);
      } else if (item instanceof Compaction compaction) {
        keys = 0;
        compacted = compaction.finished();
      } else if (item instanceof End) {
        throw new BrokenStreamException("the stream ends within a base");
      }
    }
  }
}
