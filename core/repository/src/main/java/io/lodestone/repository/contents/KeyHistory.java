package io.lodestone.repository.contents;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.contents.BackupContents.VersionValueVisitor;
import io.lodestone.repository.detour.LineageReader;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists every version of some keys in the whole backup of one lineage. Each version is listed once,
 * even if several bases (full snapshots) have it. Passes over damaged entries with a warning.
 * Confined to one thread.
 */
final class KeyHistory {
  private final LineageReader reader;
  private final EntryLog log;
  private final KeyRange keys;
  private final long lastRevision;
  private boolean isComplete = true;

  KeyHistory(LineageReader reader, EntryLog log, KeyRange keys, long lastRevision) {
    this.reader = reader;
    this.log = log;
    this.keys = keys;
    this.lastRevision = lastRevision;
  }

  /** Returns false if damage may have hidden versions. */
  @CanIgnoreReturnValue
  boolean visit(RecoveryPointIndex recoveryPoints, long after, VersionValueVisitor visitor)
      throws IOException {
    long shown = after;
    List<Damage> headers = recoveryPoints.damageBetween(after, lastRevision);
    if (!headers.isEmpty()) {
      warn(headers);
    }
    for (RecoverableRange range : recoveryPoints.recoverable()) {
      if (range.end().revision() <= shown || shown >= lastRevision) {
        continue;
      }
      long base = range.base().seq();
      if (range.base().state().revision() > shown) {
        visit(query(base, base, shown), visitor);
        shown = range.base().state().revision();
      }
      long first =
          shown > range.base().state().revision()
              ? recoveryPoints.firstAbove(range, shown).orElseThrow()
              : base + 1;
      visit(query(first, range.lastSeq(), shown), visitor);
      shown = Math.max(shown, range.end().revision());
    }
    return isComplete;
  }

  private Query query(long fromSeq, long toSeq, long after) {
    return new Query(Optional.of(keys), fromSeq, toSeq, after, lastRevision);
  }

  /** Visits the versions in some entries, and goes on after each damaged one. */
  private void visit(Query query, VersionValueVisitor visitor) throws IOException {
    long seq = query.fromSeq();
    while (seq <= query.toSeq()) {
      try {
        visitIntact(query(seq, query.toSeq(), query.afterRevision()), visitor);
        return;
      } catch (LodestoneException e) {
        if (!reader.canAvoid(e)) {
          throw e;
        }
        Damage damage = Damage.orRethrow(e);
        warn(List.of(damage));
        long damaged = Math.max(seq, log.seqNeeding(damage.object()).orElse(seq));
        long after = log.spanOver(damaged).map(SpanName::lastSeq).orElse(damaged) + 1;
        seq =
            log.firstReadable(after, query.toSeq())
                .map(next -> Math.max(after, next.firstSeq()))
                .orElse(Long.MAX_VALUE);
      }
    }
  }

  private void warn(List<Damage> damage) {
    isComplete = false;
    reader.listener().ifPresent(told -> told.found(log, damage, "versions may be missing"));
  }

  private void visitIntact(Query query, VersionValueVisitor visitor) throws IOException {
    List<RevisionRecord> waiting = new ArrayList<>();
    try (SelectedRows rows = new SelectedRows(log, query)) {
      rows.lookBackForAbsence();
      for (Optional<StreamItem> i = rows.next(); i.isPresent(); i = rows.next()) {
        if (i.get() instanceof RevisionRecord row) {
          boolean nextRevision = !waiting.isEmpty() && waiting.get(0).main() != row.main();
          if (nextRevision) {
            show(waiting, Optional.empty(), false, visitor);
          }
          waiting.add(row);
        } else if (i.get() instanceof Complete mark) {
          show(waiting, Optional.of(mark.at()), rows.isCapturedLate(), visitor);
        }
      }
    }
    show(waiting, Optional.empty(), false, visitor);
  }

  private static void show(
      List<RevisionRecord> waiting, Optional<Instant> at, boolean late, VersionValueVisitor visitor)
      throws IOException {
    for (RevisionRecord row : waiting) {
      visitor.version(KeyVersion.of(row, at, late), row.keyValue());
    }
    waiting.clear();
  }
}
