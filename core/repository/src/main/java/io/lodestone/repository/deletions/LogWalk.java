package io.lodestone.repository.deletions;

import com.google.common.collect.Comparators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delivers the changes of a scope in order, each revision with its time. It skips what the key
 * indexes rule out, and reads a base only for the revisions that the log lacks. Confined to one
 * thread.
 */
final class LogWalk {
  private final DeletionLog log;
  private final DeletionScope scope;
  private final Detail detail;
  private final Visitor visitor;
  private LogTime time;
  private boolean hasOpenRow;
  private boolean gaveUp;

  /** What a walk reads beside the keys of its scope. A visitor may get further rows. */
  enum Detail {
    NONE,
    /** Namespaces and CRDs. The walk gives up at a change that no agent saw when it happened. */
    OWNERS,
    /** Also the Leases that tell the time of such a change. Most entries of a log have one. */
    OWNERS_AND_CLOCK
  }

  /** Takes the rows of a revision, and then its time. */
  interface Visitor {
    void row(RevisionRecord row, ByteString key) throws IOException;

    /** Also called for some revisions without a row, and if time has passed without a change. */
    default void complete(LogTime time) throws IOException {}
  }

  private LogWalk(
      DeletionLog log, DeletionScope scope, Detail detail, Visitor visitor, LogTime start) {
    this.log = log;
    this.scope = scope;
    this.detail = detail;
    this.visitor = visitor;
    this.time = start;
  }

  /**
   * Walks the revisions in {@code (after, last]}. The keys of {@code scope} that differ on the two
   * sides of a gap are delivered as the changes of the gap's first revision.
   *
   * @return false if it has given up
   */
  @CanIgnoreReturnValue
  static boolean walk(
      DeletionLog log, long after, long last, DeletionScope scope, Detail detail, Visitor visitor)
      throws IOException {
    RecoverableRange first = log.index().covering(after);
    LogTime start = LogTime.of(after, first.base().state().at());
    LogWalk walk = new LogWalk(log, scope, detail, visitor, start);
    long reached = after;
    for (RecoverableRange range : log.index().recoverable()) {
      if (range.base().seq() >= first.base().seq() && reached < last && !walk.gaveUp) {
        walk.read(range, last);
        reached = Math.max(reached, range.end().revision());
      }
    }
    return !walk.gaveUp;
  }

  private long revision() {
    return time.revision();
  }

  /** Delivers what a range has after the present revision, up to {@code last}. */
  private void read(RecoverableRange range, long last) throws IOException {
    if (range.firstRevision() > revision()) {
      if (detail == Detail.OWNERS) {
        gaveUp = true;
        return;
      }
      bridge(range);
    }
    long baseEnd = Math.min(last, range.base().state().revision());
    if (revision() < baseEnd) {
      readBase(range, baseEnd);
    }
    if (revision() < Math.min(last, range.end().revision()) && !gaveUp) {
      readSegments(range, last);
    }
  }

  private void bridge(RecoverableRange next) throws IOException {
    long last = revision();
    AtomicLong sub = new AtomicLong();
    BackupContents contents = log.contents();
    contents
        .at(next.firstRevision())
        .changesSince(
            contents.at(last),
            scope.range(),
            scope::contains,
            (before, after) -> {
              if (before.isPresent()
                  && after.filter(row -> row.getCreateRevision() <= last).isEmpty()) {
                ByteString key = before.get().getKey();
                Revision at = new Revision(last + 1, sub.getAndIncrement());
                visitor.row(RevisionRecord.delete(at, key), key);
              }
              if (after.isPresent()) {
                Revision at = new Revision(last + 1, sub.getAndIncrement());
                visitor.row(RevisionRecord.put(at, after.get()), after.get().getKey());
              }
            });
    complete(last + 1, next.base().state().at());
    if (next.firstRevision() > revision()) {
      time = time.completed(next.firstRevision(), next.base().state().at());
    }
  }

  /** Within a base, revisions have neither an end marker nor a time. */
  private void readBase(RecoverableRange range, long last) throws IOException {
    LogState base = range.base().state();
    Instant at = Comparators.max(base.at(), Instant.ofEpochMilli(time.captured()));
    try (SelectedRows rows = rows(range, range.base().seq(), range.base().seq(), last)) {
      long open = 0;
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        if (detail == Detail.OWNERS) {
          gaveUp = true;
          return;
        }
        if (open > 0 && row.get().main() > open) {
          complete(open, at);
        }
        open = row.get().main();
        deliver(row.get());
      }
      if (open > 0 && open < last) {
        complete(open, at);
      }
    }
    complete(last, base.at());
  }

  /** Begins with the entry that has the present revision, since the next time follows its time. */
  private void readSegments(RecoverableRange range, long last) throws IOException {
    RecoveryPointIndex index = log.index();
    long from = Math.max(range.base().seq() + 1, index.lastNeeded(range, revision()));
    try (SelectedRows rows = rows(range, from, range.lastSeq(), last)) {
      long marked = revision();
      while (revision() < last && !gaveUp) {
        Optional<StreamItem> item = rows.nextRowOrTime();
        if (item.isEmpty()) {
          return;
        }
        if (item.get() instanceof RevisionRecord row) {
          deliver(row);
        } else if (item.get() instanceof StreamItem.Complete mark) {
          pass(mark, hasEveryRevision(range) && mark.revision() > marked + 1);
          marked = mark.revision();
        }
      }
    }
  }

  private void pass(StreamItem.Complete mark, boolean hasSkipped) throws IOException {
    if (mark.revision() < revision()) {
      time = LogTime.of(revision(), mark.at());
    } else if (hasSkipped) {
      time = time.skippedTo(mark.revision(), mark.at());
      visitor.complete(time);
    } else {
      complete(mark.revision(), mark.at());
    }
  }

  /** The backup of a prefix leaves revisions out, so its indexes cannot show the agent's pauses. */
  private static boolean hasEveryRevision(RecoverableRange range) {
    return range.prefix().isEmpty();
  }

  private SelectedRows rows(RecoverableRange range, long fromSeq, long toSeq, long last) {
    List<KeyRange> keys = new ArrayList<>(List.of(scope.range()));
    if (detail != Detail.NONE) {
      keys.addAll(
          hasEveryRevision(range) ? scope.storage().ownerRanges() : List.of(KeyRange.all()));
    }
    if (detail == Detail.OWNERS_AND_CLOCK) {
      keys.addAll(scope.storage().clockRanges());
    }
    return SelectedRows.between(
        log.index().log(), KeyRanges.of(keys), fromSeq, toSeq, revision(), last);
  }

  private void deliver(RevisionRecord row) throws IOException {
    ByteString key = row.key();
    time = scope.storage().tick(key, row).map(time::ticked).orElse(time);
    hasOpenRow = true;
    if (!key.isEmpty()) {
      visitor.row(row, key);
    }
  }

  private void complete(long revision, Instant at) throws IOException {
    time = time.completed(revision, at);
    gaveUp |= detail == Detail.OWNERS && hasOpenRow && time.isLate();
    hasOpenRow = false;
    visitor.complete(time);
  }
}
