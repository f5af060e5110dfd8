package io.lodestone.repository.detour;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.chain.UnspannedEntries;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.point.RestorePlan;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/**
 * Makes a {@link RestorePlan}: counts the objects and bytes that a restore will read. Reads only
 * headers and listings for that. Used once.
 */
public final class RestorePlanner {
  private final EntryLog log;
  private final Lineage lineage;
  private long objects;
  private long bytes;

  public RestorePlanner(EntryLog log) {
    this.log = log;
    this.lineage = log.lineage();
  }

  /**
   * Returns what a restore would read.
   *
   * @param until the revision to restore; empty for the end of {@code range}
   */
  public RestorePlan plan(
      RecoveryPointIndex recoveryPoints, RecoverableRange range, OptionalLong until)
      throws IOException {
    EntryHeader base = range.base();
    long lastSeq =
        until.isPresent() && range.end().revision() > until.getAsLong()
            ? recoveryPoints.lastNeeded(range, until.getAsLong())
            : range.lastSeq();
    count(base);
    countChanges(base.seq(), Math.max(base.seq(), lastSeq));
    return new RestorePlan(
        lineage,
        base.seq(),
        base.state().revision(),
        base.state().at(),
        Math.max(base.seq(), lastSeq),
        until.orElse(range.end().revision()),
        objects,
        bytes);
  }

  private void count(EntryHeader base) throws IOException {
    add(log.store().size(log.names().entry(base.seq())).orElse(0));
    for (PartReference part : base.parts()) {
      add(part.bytes());
    }
  }

  private void add(long size) {
    objects++;
    bytes += size;
  }

  /** Counts the entries that no span replaces, the spans, and the parts of both. */
  private void countChanges(long after, long last) throws IOException {
    LineageObjectNames names = log.names();
    List<SpanName> spans = log.allSpans();
    UnspannedEntries.visit(log, after + 1, last, (seq, size) -> add(size));
    List<SpanName> read =
        spans.stream()
            .filter(span -> !span.expired() && span.firstSeq() > after && span.firstSeq() <= last)
            .toList();
    ReadAhead.all(log, read, span -> log.store().size(names.span(span)).orElse(0))
        .forEach(this::add);
    String parts = names.parts();
    count(log.store().list(parts, LineageObjectNames.upperBound(parts, after)), parts, last);
  }

  /** Counts the objects below {@code directory} whose numbers go up to {@code last}. */
  private void count(Iterator<StoredObject> listed, String directory, long last) {
    while (listed.hasNext()) {
      StoredObject next = listed.next();
      OptionalLong seq = log.names().numberOf(directory, next.name());
      if (seq.isEmpty() || seq.getAsLong() > last) {
        return;
      }
      add(next.sizeBytes());
    }
  }
}
