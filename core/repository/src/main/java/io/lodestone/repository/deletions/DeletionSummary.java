package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.Timeline.Event;
import io.lodestone.repository.deletions.Timeline.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Counts and names the keys of one deletion, and notes the places at which it may also have
 * started. Confined to one thread.
 */
final class DeletionSummary {
  private static final int MOST_NAMED = 3;
  private static final int MOST_LATER_STARTS = 2;

  /** A tool rarely waits this long between two deletions. */
  private static final Duration HESITATION = Duration.ofSeconds(5);

  private final Burst burst;
  private final DeletionScope scope;
  private final Timeline timeline;
  private final List<ByteString> first = new ArrayList<>();
  private final List<KeyGroup> owners = new ArrayList<>();
  private final Deque<Start> laterStarts = new ArrayDeque<>();
  private Optional<KeyGroup> common = Optional.empty();
  private Optional<ByteString> hidden = Optional.empty();
  private ByteString prefix = ByteString.EMPTY;
  private Start current = new Start(0, 0);
  private long active;
  private long keys;
  private long recreated;
  private long firstRecreation = Long.MAX_VALUE;
  private boolean written;
  private boolean hasHead;

  /** A revision at which deletions begin, and how many keys were deleted before it. */
  private record Start(long revision, long keysBefore) {}

  private DeletionSummary(Burst burst, DeletionScope scope, Timeline timeline) {
    this.burst = burst;
    this.scope = scope;
    this.timeline = timeline;
  }

  static DeletionSummary of(Burst burst, DeletionScope scope, Timeline timeline)
      throws IOException {
    DeletionSummary summary = new DeletionSummary(burst, scope, timeline);
    timeline.visit(burst.track(), burst.first(), burst.last(), summary::take);
    return summary;
  }

  private void take(Event event) throws IOException {
    if (event.kind() == Kind.CREATION || event.kind() == Kind.UPDATE) {
      written = true;
    } else if (event.kind() == Kind.END && event.other() >= burst.first()) {
      active = event.revision();
    } else if (event.kind() == Kind.BEGIN && event.isLastUpTo(burst.last())) {
      boolean isHead = scope.head().equals(Optional.of(event.key()));
      if (event.revision() > current.revision) {
        current = new Start(event.revision(), keys);
        if (keys > 0 && (written || hasHesitated())) {
          mayStartHere();
        }
        active = event.revision();
        written = false;
      }
      if (isHead && current.keysBefore > 0) {
        mayStartHere();
      }
      hasHead |= isHead;
      count(event);
    }
  }

  private boolean hasHesitated() throws IOException {
    LogTime now = timeline.timeOf(current.revision);
    LogTime before = timeline.timeOf(active);
    return now.isUnobservedSince(before) || now.since(before).compareTo(HESITATION) >= 0;
  }

  private void mayStartHere() {
    if (current.revision <= burst.lowest() && !laterStarts.contains(current)) {
      laterStarts.addLast(current);
    }
    if (laterStarts.size() > MOST_LATER_STARTS) {
      laterStarts.removeFirst();
    }
  }

  private void count(Event event) {
    ByteString key = event.key();
    ObjectStorage storage = scope.storage();
    Optional<KeyGroup> group =
        storage.groups(key).stream()
            .reduce((wider, narrower) -> narrower)
            .filter(KeyGroup::isOfObjects);
    common = keys == 0 || common.equals(group) ? group : Optional.empty();
    prefix = keys == 0 ? key : DeletionScope.commonPrefix(prefix, key);
    keys++;
    if (first.size() < MOST_NAMED) {
      first.add(key);
    }
    if (storage.isOwner(key) && owners.size() < 2) {
      storage.ownedBy(key).ifPresent(owners::add);
    }
    if (event.hidden() && (hidden.isEmpty() || storage.isOwner(key))) {
      hidden = Optional.of(key);
    }
    if (event.recreated() > 0) {
      recreated++;
      firstRecreation = Math.min(firstRecreation, event.recreated());
    }
  }

  Burst burst() {
    return burst;
  }

  long keys() {
    return keys;
  }

  /** The first keys that were deleted. */
  List<ByteString> sample() {
    return first;
  }

  boolean hasHead() {
    return hasHead;
  }

  /** Whether any key is still missing at the end of the timeline. */
  boolean leftKeysMissing() {
    return recreated < keys;
  }

  /** Whether most keys were created again, from before this revision on. */
  boolean wasUndoneBefore(long revision) {
    return 2 * recreated > keys && firstRecreation < revision;
  }

  Deletion toDeletion(Lineage lineage) throws IOException {
    LogTime began = timeline.timeOf(burst.first());
    boolean unobserved = began.isLate() && !began.hasClusterClock();
    List<String> names = first.stream().map(scope.storage()::show).toList();
    List<String> doubts = new ArrayList<>();
    for (Start start : laterStarts) {
      doubts.add(
          "the deletion may have begun later: revision "
              + (start.revision - 1)
              + " leaves out "
              + Deletion.list(
                  names.subList(0, (int) Math.min(names.size(), start.keysBefore)),
                  start.keysBefore));
    }
    if (unobserved && burst.last() > burst.first()) {
      doubts.add(
          "no agent was running, so the backup does not show how far apart these deletions"
              + " were; the first were "
              + Deletion.list(names, keys));
    }
    hidden.ifPresent(
        key ->
            doubts.add(
                "encryption at rest hides when Kubernetes began to delete "
                    + scope.storage().show(key)
                    + ", so the start is inferred from the order of the changes"));
    return new Deletion(
        lineage,
        burst.first() - 1,
        burst.last(),
        began.written(),
        unobserved,
        keys,
        names,
        prefix,
        owners.size() == 1 ? Optional.of(owners.get(0)) : common,
        owners.size() == 1,
        doubts);
  }
}
