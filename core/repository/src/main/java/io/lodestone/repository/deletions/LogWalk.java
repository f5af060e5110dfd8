package io.lodestone.repository.deletions;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delivers the changes of a lineage in order, each revision with its time. It reads a base only for
 * the revisions that the log lacks. Confined to one thread.
 */
final class LogWalk {
  /** How many parts of about 8 MiB are usually read ahead. */
  static final int OBJECTS_AHEAD = 4;

  private final Backup backup;
  private final RecoverableRange first;
  private final ObjectStorage storage;
  private final Visitor visitor;
  private LogTime time;

  /** Takes the rows of a revision, and then its time. */
  interface Visitor {
    void row(RevisionRecord row, ByteString key) throws IOException;

    /** Also called again for the same revision, if time has passed without a change. */
    default void complete(LogTime time) throws IOException {}

    /** The revisions after {@code last} were not captured, up to {@code resumesAt}. */
    default void gap(long last, long resumesAt) {}
  }

  /** Starts after a revision, which {@code first} has. */
  LogWalk(
      Backup backup, RecoverableRange first, long after, ObjectStorage storage, Visitor visitor) {
    this.backup = backup;
    this.first = first;
    this.storage = storage;
    this.visitor = visitor;
    this.time = LogTime.of(after, first.base().state().at());
  }

  private long revision() {
    return time.revision();
  }

  /**
   * Walks up to revision {@code last}. The keys of {@code scope} that differ on the two sides of a
   * gap are delivered as the changes of the gap's first revision.
   */
  void through(long last, DeletionScope scope) throws IOException, InterruptedException {
    for (RecoverableRange range : backup.index().recoverable()) {
      if (range.base().seq() >= first.base().seq() && revision() < last) {
        if (range.firstRevision() > revision()) {
          bridge(range, scope);
        }
        read(range, last);
      }
    }
  }

  private void bridge(RecoverableRange next, DeletionScope scope) throws IOException {
    long last = revision();
    AtomicLong sub = new AtomicLong();
    visitor.gap(last, next.firstRevision());
    KeyRange keys =
        next.prefix().isEmpty() || KeyRange.prefix(next.prefix()).contains(scope.range())
            ? scope.range()
            : KeyRange.prefix(next.prefix());
    BackupContents contents = backup.contents();
    contents
        .at(next.firstRevision())
        .changesSince(
            contents.at(last),
            keys,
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
  void read(RecoverableRange range, long last) throws IOException, InterruptedException {
    RecoveryPointIndex index = backup.index();
    LogState base = range.base().state();
    long from =
        revision() < base.revision()
            ? range.base().seq()
            : index.firstAbove(range, revision()).orElse(range.lastSeq() + 1);
    try (LogStream items =
        new LogStream(
            index.log(), from, range.lastSeq(), Optional.empty(), true, backup.objectsAhead())) {
      long open = 0;
      for (StreamItem item = items.next();
          !(item instanceof StreamItem.End) && revision() < last;
          item = items.next()) {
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
        }
      }
    }
  }

  private void deliver(RevisionRecord row) throws IOException {
    ByteString key = row.key();
    if (!row.tombstone() && storage.isClock(key)) {
      time = storage.renewal(row.keyValue()).map(time::ticked).orElse(time);
    }
    if (!key.isEmpty()) {
      visitor.row(row, key);
    }
  }

  private void complete(long revision, Instant at) throws IOException {
    time = time.completed(revision, at);
    visitor.complete(time);
  }
}
