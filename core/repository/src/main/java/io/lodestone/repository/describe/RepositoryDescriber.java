package io.lodestone.repository.describe;

import com.google.common.collect.Streams;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.UnspannedEntries;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.describe.RepositoryDescription.Gap;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.ClusterStarts;
import io.lodestone.repository.objects.FolderListing;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Summarizes the backup of one lineage: what can be restored, what is missing, and who writes.
 * Reads only headers and listings.
 */
public final class RepositoryDescriber {
  private RepositoryDescriber() {}

  public static RepositoryDescription describe(Repository repository) throws IOException {
    List<LineageDescription> described = new ArrayList<>();
    for (Lineage lineage : repository.lineages()) {
      described.add(describe(repository, lineage));
    }
    return new RepositoryDescription(repository.location(), described);
  }

  public static LineageDescription describe(Repository repository, Lineage lineage)
      throws IOException {
    ObjectStore store = repository.store();
    EntryLog log = new EntryLog(store, ContentCipher.NONE, lineage);
    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log);
    Optional<String> successor =
        recoveryPoints.lastSeq() == 0
            ? Optional.empty()
            : log.readableHeader(recoveryPoints.lastSeq()).flatMap(EntryHeader::successor);
    LongSummaryStatistics sizes = sizes(log);
    List<Gap> missing =
        gaps(
            recoveryPoints.recoverable(),
            before -> before.silentFrom().isEmpty() && before.cutBy().isEmpty());
    Set<Long> starts = missing.isEmpty() ? Set.of() : startRevisions(store, lineage);
    Predicate<Gap> skipped = gap -> starts.contains(gap.lastRevision() + 1);
    return new LineageDescription(
        lineage,
        recoveryPoints
            .newest()
            .flatMap(stretch -> stretch.base().base())
            .flatMap(BaseHeaderFields::prefix),
        restorable(recoveryPoints),
        missing.stream().filter(skipped.negate()).toList(),
        gaps(recoveryPoints.recoverable(), before -> before.silentFrom().isPresent()),
        recoveryPoints.recoverable().stream().map(stretch -> base(stretch.base())).toList(),
        log.writer(),
        successor,
        recoveryPoints.lastSeq(),
        sizes.getCount(),
        sizes.getSum(),
        missing.stream().filter(skipped).toList());
  }

  /**
   * Returns where bumped restores have started. One that keeps the cluster's id continues its
   * lineage, whichever timeline it has read.
   */
  private static Set<Long> startRevisions(ObjectStore store, Lineage lineage) throws IOException {
    Set<Long> starts = new HashSet<>();
    for (int timeline = 1; timeline <= lineage.timeline(); timeline++) {
      EntryLog log =
          new EntryLog(store, ContentCipher.NONE, new Lineage(lineage.clusterId(), timeline));
      new ClusterStarts(log).list().forEach(start -> starts.add(start.startRevision()));
    }
    return starts;
  }

  /**
   * The sizes of a lineage's objects. In a bucket, this leaves out the notices of compactions and
   * the entries that are left over below a span, since both lie among delete markers.
   */
  private static LongSummaryStatistics sizes(EntryLog log) throws IOException {
    LineageObjectNames names = log.names();
    if (!ReadAhead.isRemote(log)) {
      return sizesBelow(log, names.root());
    }
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    FolderListing root = log.store().listFolder(names.root());
    root.objects().forEach(object -> sizes.accept(object.sizeBytes()));
    List<String> folders = new ArrayList<>(root.folders());
    folders.removeAll(List.of(names.entries(), names.compactions()));
    ReadAhead.all(log, folders, folder -> sizesBelow(log, folder)).forEach(sizes::combine);
    UnspannedEntries.visit(log, 1, Long.MAX_VALUE, (seq, size) -> sizes.accept(size));
    return sizes;
  }

  private static LongSummaryStatistics sizesBelow(EntryLog log, String folder) throws IOException {
    return Streams.stream(log.store().list(folder, ""))
        .mapToLong(StoredObject::sizeBytes)
        .summaryStatistics();
  }

  /**
   * What can be restored of a lineage without the objects that are recorded as damaged, ascending.
   * Costs two requests for each base.
   */
  public static List<Range> restorable(Repository repository, Lineage lineage) throws IOException {
    return restorable(RecoveryPointIndex.read(repository.log(lineage)));
  }

  /** The same without the objects that a verdict knows as damaged. */
  public static List<Range> restorable(Repository repository, BackupVerdict verdict)
      throws IOException {
    RecoveryPointIndex all = RecoveryPointIndex.read(repository.log(verdict.lineage()));
    return ranges(all.without(verdict.damage()).recoverable());
  }

  /** The ranges that need no object which is recorded as damaged. */
  private static List<Range> restorable(RecoveryPointIndex recoveryPoints) throws IOException {
    CheckResults checks = new CheckResults(recoveryPoints.log());
    List<Damage> damage = new ArrayList<>(checks.damage());
    checks.audit().ifPresent(audit -> damage.addAll(audit.damage()));
    return ranges(recoveryPoints.without(damage).recoverable());
  }

  private static List<Range> ranges(List<RecoverableRange> stretches) {
    List<Range> ranges = new ArrayList<>();
    for (RecoverableRange stretch : stretches) {
      Range range =
          new Range(
              stretch.firstRevision(),
              stretch.end().revision(),
              stretch.base().state().at(),
              stretch.end().at());
      int last = ranges.size() - 1;
      if (last >= 0 && ranges.get(last).lastRevision() + 1 >= range.firstRevision()) {
        ranges.set(last, merge(ranges.get(last), range));
      } else {
        ranges.add(range);
      }
    }
    return ranges;
  }

  private static Range merge(Range before, Range after) {
    return new Range(
        Math.min(before.firstRevision(), after.firstRevision()),
        after.lastRevision(),
        before.from(),
        after.to());
  }

  /** The gaps that follow the chosen ranges. */
  private static List<Gap> gaps(
      List<RecoverableRange> stretches, Predicate<RecoverableRange> chosen) {
    List<Gap> gaps = new ArrayList<>();
    for (int i = 1; i < stretches.size(); i++) {
      RecoverableRange before = stretches.get(i - 1);
      RecoverableRange after = stretches.get(i);
      if (RecoveryPointIndex.isGap(before, after) && chosen.test(before)) {
        gaps.add(
            new Gap(
                before.end().revision() + 1,
                after.firstRevision() - 1,
                before.end().at(),
                after.base().state().at()));
      }
    }
    return gaps;
  }

  private static BaseDescription base(EntryHeader header) {
    BaseHeaderFields facts = header.base().orElseThrow();
    return new BaseDescription(
        header.seq(),
        header.state().revision(),
        header.state().compactScheduled(),
        facts.origin(),
        facts.capturedAt(),
        facts.reason(),
        header.parts().size(),
        header.content().bytes() + header.parts().stream().mapToLong(PartReference::bytes).sum());
  }
}
