package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.Timeline.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Counts and names the keys of one deletion. Confined to one thread. */
final class DeletionSummary {
  private static final int MOST_NAMED = 3;
  private static final int MOST_CREATED = 10_000;

  private final Burst burst;
  private final DeletionScope scope;
  private final Timeline timeline;
  private final List<ByteString> first = new ArrayList<>();
  private final List<KeyGroup> owners = new ArrayList<>();

  /** The keys that were created meanwhile. */
  private final Set<ByteString> created = new HashSet<>();

  private Optional<KeyGroup> common = Optional.empty();
  private Optional<ByteString> hidden = Optional.empty();
  private ByteString prefix = ByteString.EMPTY;
  private long began;
  private long last;
  private long keys;
  private long recreated;
  private long firstRecreation = Long.MAX_VALUE;
  private boolean written;
  private boolean hasHead;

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

  private void take(Event event) {
    switch (event.kind()) {
      case BEGIN -> {
        // After the low point, a key that came and went is routine.
        boolean isRoutine = event.revision() > burst.lowest() && created.contains(event.key());
        if (event.isLastUpTo(burst.last()) && !isRoutine) {
          count(event);
        }
        began = began == 0 ? event.revision() : began;
      }
      case CREATION -> {
        written = true;
        if (created.size() < MOST_CREATED) {
          created.add(event.key());
        }
      }
      case UPDATE, STATUS -> written = true;
      case END, LAST_WRITE -> {}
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
    last = event.revision();
    hasHead |= scope.head().equals(Optional.of(key));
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

  /** The revision in which the deletion of its last key began. */
  long last() {
    return Math.max(last, burst.lowest());
  }

  /** Whether keys of the scope were written while it went on. */
  boolean hasWrites() {
    return written;
  }

  /** How many of its keys are still missing at the end of the timeline. */
  long missing() {
    return keys - recreated;
  }

  /** Whether most keys were created again, from before this revision on. */
  boolean wasUndoneBefore(long revision) {
    return 2 * recreated > keys && firstRecreation < revision;
  }

  Deletion toDeletion(Lineage lineage, List<String> moreDoubts) throws IOException {
    LogTime start = timeline.timeOf(began);
    boolean unobserved = start.isLate() && !start.hasClusterClock();
    List<String> names = first.stream().map(scope.storage()::show).toList();
    List<String> doubts = new ArrayList<>();
    if (last > began && (unobserved || timeline.timeOf(last).isUnobservedSince(start))) {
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
                    + ", so its start is not certain"));
    doubts.addAll(moreDoubts);
    return new Deletion(
        lineage,
        burst.first() - 1,
        last(),
        start.written(),
        unobserved,
        keys,
        names,
        first,
        prefix,
        owners.size() == 1 ? Optional.of(owners.get(0)) : common,
        owners.size() == 1,
        doubts);
  }
}
