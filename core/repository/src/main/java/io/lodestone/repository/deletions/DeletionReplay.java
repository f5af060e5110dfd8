package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the agent's rule to stored changes, with the times of the log in place of the clock.
 * Confined to one thread.
 */
final class DeletionReplay {
  private static final Duration EXAMINE_EVERY = Duration.ofSeconds(1);

  /** Beyond this, the rows of one revision take the time of the revision before. */
  private static final int MOST_PENDING = 50_000;

  private final Backup backup;
  private final DeletionRule rule;
  private final DeclineTracker tracker;
  private final List<MassDeletion> found = new ArrayList<>();

  /** The rows of the revision in progress, whose time follows them in the log. */
  private final List<RevisionRecord> pending = new ArrayList<>();

  private long revision;
  private Instant now;
  private Instant examinedAt;
  private boolean hasNewDeletions;

  private DeletionReplay(Backup backup, DeletionRule rule, long after, Instant at) {
    this.backup = backup;
    this.rule = rule;
    this.tracker = new DeclineTracker(rule);
    this.revision = after;
    this.now = at;
    this.examinedAt = at;
    tracker.complete(after);
  }

  /** Returns the mass deletions that consecutive ranges have after a revision, the oldest first. */
  static List<MassDeletion> find(
      Backup backup, DeletionRule rule, List<RecoverableRange> ranges, long after)
      throws IOException, InterruptedException {
    DeletionReplay replay =
        new DeletionReplay(backup, rule, after, ranges.get(0).base().state().at());
    replay.run(ranges);
    return replay.found;
  }

  private void run(List<RecoverableRange> ranges) throws IOException, InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.create(backup.spool(), "deletions")) {
      BackupKeys keys = keysOf(ranges.get(0), scratch);
      try {
        read(ranges.get(0), keys);
        for (int i = 1; i < ranges.size(); i++) {
          RecoverableRange range = ranges.get(i);
          try (BackupKeys before = keys) {
            keys = keysOf(range, scratch);
            if (range.firstRevision() > revision) {
              bridgeGap(before, keys, range.firstRevision(), range.base().state().at());
            }
          }
          read(range, keys);
        }
      } finally {
        keys.close();
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private BackupKeys keysOf(RecoverableRange range, ScratchDirectory scratch) throws IOException {
    LogStream rows =
        new LogStream(
            backup.index().log(),
            range.base().seq(),
            range.lastSeq(),
            Optional.empty(),
            true,
            backup.objectsAhead());
    return new BackupKeys(rows, Files.createTempDirectory(scratch.path(), "keys"));
  }

  private void read(RecoverableRange range, BackupKeys keys)
      throws IOException, InterruptedException {
    LogWalk.Visitor visitor =
        new LogWalk.Visitor() {
          @Override
          public void row(RevisionRecord row, ByteString key) {
            add(row);
          }

          @Override
          public void complete(LogTime time) {
            advance(time.revision(), time.clusterTime(), keys);
          }
        };
    new LogWalk(backup, range, revision, ObjectStorage.DEFAULT, visitor)
        .read(range, Long.MAX_VALUE);
    examine(keys);
    addWaiting(Instant.MAX); // A namespace that is still marked at the end counts.
  }

  private void add(RevisionRecord row) {
    pending.add(row);
    if (pending.size() >= MOST_PENDING) {
      applyPending();
    }
  }

  private void advance(long completed, Instant at, BackupKeys keys) {
    // A backup that catches up gives hours of changes the same time, so other work also ends a
    // burst.
    if (Duration.between(examinedAt, at).abs().compareTo(EXAMINE_EVERY) >= 0
        || (hasNewDeletions && pending.stream().anyMatch(tracker::isUnrelatedCreation))) {
      examine(keys);
      addWaiting(at);
      examinedAt = at;
      tracker.expire(at);
    }
    now = at;
    hasNewDeletions |= pending.stream().anyMatch(RevisionRecord::tombstone);
    applyPending();
    revision = completed;
    tracker.complete(completed);
  }

  private void applyPending() {
    pending.forEach(row -> tracker.changed(row, now));
    pending.clear();
  }

  /** Takes the difference across revisions that were never captured as one change. */
  private void bridgeGap(BackupKeys before, BackupKeys after, long resumesAt, Instant at)
      throws IOException {
    Revision next = new Revision(revision + 1, 0);
    before.moveTo(revision);
    after.moveTo(resumesAt);
    tracker.expire(at);
    before.forEachMissingIn(after, key -> tracker.changed(RevisionRecord.delete(next, key), at));
    after.forEachMissingIn(
        before,
        key ->
            tracker.changed(
                RevisionRecord.put(next, KeyValue.newBuilder().setKey(key).setVersion(1).build()),
                at));
    revision = resumesAt;
    tracker.complete(resumesAt);
    examine(after);
    now = at;
  }

  private void addWaiting(Instant at) {
    Stream.generate(() -> DeletionJudge.nextWaiting(tracker, at))
        .takeWhile(Optional::isPresent)
        .forEach(namespace -> found.add(namespace.orElseThrow()));
  }

  /** Judges all declines that are due. */
  private void examine(BackupKeys keys) {
    keys.moveTo(revision);
    hasNewDeletions = false;
    if (!found.isEmpty()) {
      recount(found.get(found.size() - 1));
    }
    while (!tracker.due(now).isEmpty()) {
      new DeletionJudge(keys, rule).examine(tracker, now).ifPresent(found::add);
    }
  }

  /** A deletion is detected as soon as it is large enough, and may go on after that. */
  private void recount(MassDeletion first) {
    tracker
        .declineOf(first.group())
        .filter(one -> one.before() < first.firstRemoval() && one.fallen() > first.keys())
        .ifPresent(decline -> found.set(found.size() - 1, first.grownTo(decline)));
  }
}
