package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.repository.deletions.Timeline.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Counts and names the keys of a group whose deletion began in revisions {@code [first, last]}.
 * Only {@link Bursts} changes it. Confined to one thread.
 */
final class Burst {
  private static final int MOST_NAMED = 3;

  final KeyGroup group;
  final long first;
  final LogTime start;

  /** The first keys that were deleted. */
  final List<ByteString> sample = new ArrayList<>();

  long last;
  LogTime end;
  long keys;

  /** By how many keys the group has shrunk. */
  long fallen;

  /** What all its keys begin with. */
  ByteString prefix = ByteString.EMPTY;

  /** Whether it took the head of the scope. */
  boolean hasHead;

  long firstRecreation = Long.MAX_VALUE;

  /** The deletion that encryption at rest allows to have begun earliest. */
  Optional<Event> hidden = Optional.empty();

  private final DeletionScope scope;
  private final List<KeyGroup> owners = new ArrayList<>();
  private Optional<KeyGroup> common = Optional.empty();
  private long recreated;

  Burst(DeletionScope scope, KeyGroup group, long first, LogTime start) {
    this.scope = scope;
    this.group = group;
    this.first = first;
    this.start = start;
    this.end = start;
  }

  /** Takes the beginning of a key's deletion. */
  void add(Event event, LogTime time) {
    last = event.revision();
    end = time;
    if (event.recreated() > 0) {
      recreated++;
      firstRecreation = Math.min(firstRecreation, event.recreated());
    }
    if (event.deletedBefore() >= first) {
      recreated--; // It was counted as one that came back.
      return;
    }
    ByteString key = event.key();
    ObjectStorage storage = scope.storage();
    if (keys == 0 || common.isPresent()) {
      Optional<KeyGroup> own =
          storage.groups(key).stream()
              .reduce((wider, narrower) -> narrower)
              .filter(KeyGroup::isOfObjects);
      common = keys == 0 || common.equals(own) ? own : Optional.empty();
    }
    prefix = keys++ == 0 ? key : DeletionScope.commonPrefix(prefix, key);
    hasHead |= scope.head().equals(Optional.of(key));
    if (sample.size() < MOST_NAMED) {
      sample.add(key);
    }
    if (storage.isOwner(key) && owners.size() < 2) {
      owners.add(storage.ownedBy(key));
    }
    if (event.possibleMark() > 0
        && (storage.isOwner(key)
            || hidden.filter(one -> one.possibleMark() <= event.possibleMark()).isEmpty())) {
      hidden = Optional.of(event);
    }
  }

  /** Whether it took a namespace or CRD. */
  boolean hasOwner() {
    return !owners.isEmpty();
  }

  /** How many of its keys are still missing at the end of the timeline. */
  long missing() {
    return keys - recreated;
  }

  /** Whether most keys were created again, from before this revision on. */
  boolean wasUndoneBefore(long revision) {
    return 2 * recreated > keys && firstRecreation < revision;
  }

  /** The notes become its last doubts. */
  Deletion describe(DeletionLog log, String... notes) {
    boolean unobserved = start.isLate() && !start.hasClusterClock();
    List<String> names = sample.stream().map(scope.storage()::show).toList();
    List<String> doubts = new ArrayList<>();
    if (end.revision() > start.revision() && (unobserved || end.isUnobservedSince(start))) {
      doubts.add(
          "no agent was running, so the backup does not show how far apart these deletions"
              + " were; the first were "
              + Deletion.list(names, keys));
    }
    hidden.ifPresent(
        event ->
            doubts.add(
                "encryption at rest hides when Kubernetes began to delete "
                    + scope.storage().show(event.key())
                    + ", so its start is not certain"));
    String gap =
        "the backup lacks the revisions between %s and %s, so it cannot tell this deletion from"
            + " other changes in them";
    log.gapAfter(first - 1).ifPresent(resumed -> doubts.add(gap.formatted(first - 1, resumed)));
    doubts.addAll(List.of(notes));
    return new Deletion(
        log.lineage(),
        first - 1,
        last,
        start.written(),
        unobserved,
        keys,
        names,
        prefix,
        owners.size() == 1 ? Optional.of(owners.get(0)) : common,
        owners.size() == 1,
        doubts);
  }
}
