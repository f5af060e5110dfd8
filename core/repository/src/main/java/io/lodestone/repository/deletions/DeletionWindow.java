package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.deletions.Bursts.Grouping;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The deletions of a scope within some revisions of a lineage. Confined to one thread. */
final class DeletionWindow implements AutoCloseable {
  /** A deletion that ended less than this before another may be its beginning. */
  static final Duration NEARBY = Duration.ofMinutes(2);

  static final String BEGINS_IN_DAMAGE =
      "the deletion may have begun in a damaged part of the log, which hides its first keys";

  final DeletionLog log;
  final Timeline timeline;
  final TimelineWriter writer;

  /** The revision before the first one. */
  final long after;

  /** Why this window begins later than it was meant to. */
  Optional<Break> breakBefore = Optional.empty();

  private final DeletionScope scope;
  private final Grouping grouping;

  /** Damage in the log, and the last revision that could be read before it. */
  record Break(Damage damage, long intact) {}

  DeletionWindow(DeletionLog log, DeletionScope scope, Grouping grouping, long after) {
    this.log = log;
    this.scope = scope;
    this.grouping = grouping;
    this.after = after;
    this.timeline = new Timeline(log.spool());
    boolean countsRoutine = grouping == Grouping.NAMED || scope.countsRoutineDeletions();
    this.writer = new TimelineWriter(scope, countsRoutine, timeline, log.spool());
  }

  /** Groups the deletions that begin in this revision or later, the oldest first. */
  List<Burst> burstsFrom(long revision) throws IOException {
    return new Bursts(timeline, scope, grouping).from(revision);
  }

  /** Takes all deletions that begin in some revisions as one; empty if there is none. */
  Optional<Burst> between(long first, long last) throws IOException {
    List<Burst> one = new ArrayList<>();
    timeline.visitDeletions(
        first,
        last,
        event -> {
          LogTime time = timeline.timeOf(event.revision());
          if (one.isEmpty()) {
            one.add(new Burst(scope, KeyGroup.ALL, first, time));
          }
          one.get(0).add(event, time);
        });
    one.forEach(burst -> burst.last = last);
    return one.stream().findFirst();
  }

  /** Whether a burst follows damage closely, and keys may have been deleted within the damage. */
  boolean mayBeginInDamage(Burst burst) throws IOException {
    if (breakBefore.isEmpty() || scope.range().isSingle() || writer.hasLeadUpTo(burst, NEARBY)) {
      return false;
    }
    AtomicLong lost = new AtomicLong();
    try {
      log.contents()
          .at(after)
          .changesSince(
              log.contents().at(breakBefore.get().intact),
              scope.range(),
              key -> scope.contains(key) && !scope.storage().isTransient(key),
              (then, now) ->
                  lost.addAndGet(now.isEmpty() && then.filter(scope::wants).isPresent() ? 1 : 0));
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e);
      return true;
    }
    return lost.get() > 0;
  }

  /** Whether a burst has a row that the scope wants. */
  boolean isWanted(Burst burst) throws IOException {
    if (scope.wanted().isEmpty()) {
      return true;
    }
    BackupState before = log.contents().at(burst.first - 1);
    for (ByteString key : burst.sample) {
      if (before.get(key).map(RevisionRecord::keyValue).filter(scope::wants).isPresent()) {
        return true;
      }
    }
    return burst.keys > burst.sample.size() && countWanted(burst) > 0;
  }

  /** Counts the rows of a burst that the scope wants. Reads the keys as they were before it. */
  long countWanted(Burst burst) throws IOException {
    AtomicLong count = new AtomicLong();
    try (SpillingMap deleted = new SpillingMap(log.spool(), Timeline.MEMORY_BYTES)) {
      timeline.visitDeletions(
          burst.first, burst.last, event -> deleted.put(event.key(), Longs.encode(0)));
      log.contents()
          .rows(
              KeyRange.prefix(burst.prefix),
              burst.first - 1,
              row -> {
                if (deleted.get(row.key()).isPresent() && scope.wants(row.keyValue())) {
                  count.incrementAndGet();
                }
              });
    }
    return count.get();
  }

  @Override
  public void close() throws IOException {
    try (timeline) {
      writer.close();
    }
  }
}
