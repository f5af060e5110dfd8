package io.lodestone.repository.deletions;

import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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

  private final DeletionRule rule;
  private final DeclineTracker tracker;
  private final List<MassDeletion> found = new ArrayList<>();

  /** The rows of the revision in progress, whose time follows them in the log. */
  private final List<RevisionRecord> pending = new ArrayList<>();

  private long revision;
  private Instant now;
  private Instant examinedAt;
  private boolean hasNewDeletions;

  DeletionReplay(DeletionRule rule, long after, Instant at) {
    this.rule = rule;
    this.tracker = new DeclineTracker(rule);
    this.revision = after;
    this.now = at;
    this.examinedAt = at;
    tracker.complete(after);
  }

  long revision() {
    return revision;
  }

  List<MassDeletion> found() {
    return Collections.unmodifiableList(found);
  }

  void add(RevisionRecord row) {
    pending.add(row);
    if (pending.size() >= MOST_PENDING) {
      applyPending();
    }
  }

  void complete(long completed, Instant at, BackupKeys keys) {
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
  void bridgeGap(BackupKeys before, BackupKeys after, long resumesAt, Instant at)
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

  /** Judges what is due at the end of a range. A namespace that is still marked there counts. */
  void finish(BackupKeys keys) {
    examine(keys);
    addWaiting(Instant.MAX);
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
