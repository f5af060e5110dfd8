package io.lodestone.repository.deletions;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delivers the changes of a lineage in order, each revision with its time. It reads a base only for
 * the revisions that the log lacks. Confined to one thread.
 */
final class LogWalk {
  private final DeletionLog log;
  private final DeletionScope scope;
  private final Visitor visitor;
  private LogTime time;

  /** Takes the rows of a revision, and then its time. */
  interface Visitor {
    void row(RevisionRecord row, ByteString key) throws IOException;

    /** Also called again for the same revision, if time has passed without a change. */
    default void complete(LogTime time) throws IOException {}
  }

  private LogWalk(DeletionLog log, DeletionScope scope, Visitor visitor, LogTime start) {
    this.log = log;
    this.scope = scope;
    this.visitor = visitor;
    this.time = start;
  }

  /**
   * Walks the revisions in {@code (after, last]}. The keys of {@code scope} that differ on the two
   * sides of a gap are delivered as the changes of the gap's first revision.
   */
  static void walk(DeletionLog log, long after, long last, DeletionScope scope, Visitor visitor)
      throws IOException {
    RecoverableRange first = log.index().covering(after);
    LogWalk walk = new LogWalk(log, scope, visitor, LogTime.of(after, first.base().state().at()));
    for (RecoverableRange range : log.index().recoverable()) {
      if (range.base().seq() >= first.base().seq() && walk.revision() < last) {
        if (range.firstRevision() > walk.revision()) {
          walk.bridge(range);
        }
        walk.read(range, last);
      }
    }
  }

  private long revision() {
    return time.revision();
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

  /** Delivers what a range has after the present revision, up to {@code last}. */
  private void read(RecoverableRange range, long last) throws IOException {
    RecoveryPointIndex index = log.index();
    LogState base = range.base().state();
    long from =
        revision() < base.revision()
            ? range.base().seq()
            : index.firstAbove(range, revision()).orElse(range.lastSeq() + 1);
    try (LogStream items =
        new LogStream(
            index.log(), from, range.lastSeq(), Optional.empty(), true, log.objectsAhead())) {
      long open = 0;
      while (revision() < last) {
        StreamItem item = items.poll(Duration.ZERO).orElseThrow();
        if (item instanceof RevisionRecord row && row.main() > revision()) {
          if (open > revision() && row.main() > open) {
            // Within a base, revisions have neither an end marker nor a time.
            complete(open, Comparators.max(base.at(), Instant.ofEpochMilli(time.captured())));
          }
          if (row.main() > last) {
            return;
          }
          open = row.main();
          deliver(row);
        } else if (item instanceof StreamItem.Complete end && end.revision() >= revision()) {
          complete(end.revision(), end.at());
        } else if (item instanceof StreamItem.Complete earlier) {
          time = LogTime.of(revision(), earlier.at());
        } else if (item instanceof StreamItem.End) {
          return;
        }
      }
    }
  }

  private void deliver(RevisionRecord row) throws IOException {
    ByteString key = row.key();
    time = scope.storage().tick(key, row).map(time::ticked).orElse(time);
    if (!key.isEmpty()) {
      visitor.row(row, key);
    }
  }

  private void complete(long revision, Instant at) throws IOException {
    time = time.completed(revision, at);
    visitor.complete(time);
  }
}
