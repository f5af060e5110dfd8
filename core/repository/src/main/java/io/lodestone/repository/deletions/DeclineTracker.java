package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Follows a cluster's changes, and finds the groups of keys that shrink. A decline begins with a
 * deletion. It ends when as many keys were created, or after {@link #PAUSE} without a new low. Its
 * memory is bounded, and it knows nothing of the keys that do not change. It only raises alarms;
 * the point to restore comes from the {@link DeletionFinder}.
 *
 * <p>A Kubernetes object counts as deleted from its mark on, since finalizers can keep its key for
 * hours. So does a namespace that {@linkplain #WAITING waits}. Objects that {@linkplain Turnover
 * come and go} do not count.
 *
 * <p>For an alarm, the deletion of a {@linkplain ShortLivedNamespaces short-lived namespace} is
 * routine, unless it is large. Its objects count for no other group, so it neither raises an alarm
 * nor hides one. Thread-safe.
 */
public final class DeclineTracker {
  public static final Duration PAUSE = Bursts.PAUSE;

  /** How long Kubernetes may take from marking an object to deleting it. */
  static final Duration MARKING = Duration.ofMinutes(2);

  /** Kubernetes removes an empty namespace in five seconds. One that takes this long has pods. */
  private static final Duration WAITING = Duration.ofSeconds(15);

  /** An empty namespace has three: itself, its service account, and the cluster's certificate. */
  private static final int FEWEST_OF_NAMESPACE = 4;

  private static final int DEEP_PREFIX_FACTOR = 5;
  private static final int LARGE_NAMESPACE_FACTOR = 5;
  private static final int MOST_DECLINES = 10_000;
  private static final int MOST_UPDATES = 20_000;
  private static final int SAMPLE = 32;
  private static final int LONGEST_PREFIX = 256;

  private final DeletionRule policy;
  private final List<ByteString> ignored;
  private final Optional<ShortLivedNamespaces> shortLived;
  private final Map<KeyGroup, Open> open = new HashMap<>();

  /** When each recently updated namespace was updated first, the oldest first. */
  private final LinkedHashMap<ByteString, Instant> updates = new LinkedHashMap<>();

  /** The objects that were counted at their mark, and are not removed yet; the oldest first. */
  private final Set<ByteString> marked = new LinkedHashSet<>();

  /** The marked namespaces that have not been reported, the oldest first. */
  private final Map<KeyGroup, Open> waiting = new LinkedHashMap<>();

  /** The namespaces that were reported while they were marked, and are not removed yet. */
  private final Set<KeyGroup> announced = new HashSet<>();

  private final Turnover turnover = new Turnover();
  private final Random sampling = new Random(0);

  /** The last complete revision; 0 until there is one, and so during the first base. */
  private long complete;

  private long createdSinceDeletion;

  /** A key, and the revision that has deleted it. */
  record Removal(ByteString key, long revision) {}

  /**
   * A group that has lost enough keys to be examined.
   *
   * @param before the revision before its first mark or tombstone
   * @param fallen the keys that were deleted, less those that were created meanwhile
   * @param lingering how many of the deleted keys are only marked so far
   * @param sample some of the {@code deleted}, each as likely as any other
   */
  record Decline(
      KeyGroup group,
      long before,
      long revision,
      long fallen,
      long deleted,
      long lingering,
      List<Removal> sample,
      ByteString prefix) {}

  private static final class Open {
    final List<Removal> sample = new ArrayList<>();
    final long before;
    long revision;
    long fallen;
    long deleted;
    long lingering;
    long deepest;
    long examined;
    boolean ownerIsMarked;
    boolean shortLived;
    boolean reported;
    Instant deepestAt;

    ByteString prefix;

    Open(long before, Instant now, ByteString key) {
      this.before = before;
      this.deepestAt = now;
      this.prefix = copy(key.substring(0, Math.min(key.size(), LONGEST_PREFIX)));
    }

    Decline toDecline(KeyGroup group) {
      return new Decline(
          group, before, revision, fallen, deleted, lingering, List.copyOf(sample), prefix);
    }
  }

  /** For a search of the backup, in which every namespace counts. */
  DeclineTracker(DeletionRule policy) {
    this(policy, Optional.empty());
  }

  /** For an alarm, which leaves out short-lived namespaces. */
  public DeclineTracker(DeletionRule policy, ObservedTimes times) {
    this(policy, Optional.of(new ShortLivedNamespaces(times)));
  }

  private DeclineTracker(DeletionRule policy, Optional<ShortLivedNamespaces> shortLived) {
    this.shortLived = shortLived;
    this.policy = policy;
    this.ignored = policy.ignored().stream().map(KeyText::parse).toList();
  }

  /** Forgets the deletions that are under way. */
  public synchronized void clear() {
    open.clear();
    updates.clear();
    marked.clear();
    waiting.clear();
    announced.clear();
    shortLived.ifPresent(ShortLivedNamespaces::clear);
  }

  public synchronized void complete(long revision) {
    complete = revision;
  }

  /** Takes a row. A later base repeats the rows that were seen before, which are skipped. */
  public synchronized void changed(RevisionRecord row, Instant now) {
    if (complete == 0 || row.main() <= complete) {
      return;
    }
    ByteString key = row.key();
    if (!row.tombstone() && open.isEmpty() && !ObjectStorage.DEFAULT.isObject(key)) {
      return;
    }
    List<KeyGroup> groups =
        ignored.stream().anyMatch(key::startsWith) ? List.of() : KeyGroup.of(key);
    if (groups.isEmpty()) {
      return;
    }
    KeyGroup narrowest = narrowest(groups);
    boolean isNamespace =
        narrowest.kind() == KeyGroup.Kind.NAMESPACE && narrowest.owner().equals(Optional.of(key));
    if (row.tombstone()) {
      removed(groups, row, now);
    } else if (row.keyValue().getVersion() == 1) {
      created(groups, key, now);
    } else if (narrowest.isOfObjects()) {
      updated(groups, row, isNamespace, now);
    }
    if (isNamespace) {
      shortLived.ifPresent(known -> known.changed(narrowest, row, now));
    }
    if (isNamespace && row.tombstone()) {
      waiting.remove(narrowest);
      announced.remove(narrowest);
    }
  }

  private void removed(List<KeyGroup> groups, RevisionRecord row, Instant now) {
    if (marked.remove(row.key())) {
      openOf(groups).forEach(decline -> decline.lingering = Math.max(0, decline.lingering - 1));
    } else {
      count(groups, row, now);
    }
  }

  private void updated(
      List<KeyGroup> groups, RevisionRecord row, boolean isNamespace, Instant now) {
    ByteString key = row.key();
    boolean isMarked =
        ObjectStorage.DEFAULT
            .timestamps(row.keyValue())
            .flatMap(ObjectTimestamps::deletedSeconds)
            .isPresent();
    if (ObjectStorage.DEFAULT.isOwner(key)) {
      updates.putIfAbsent(copy(key), now);
      trim(updates.keySet());
    }
    if (!isMarked || !marked.add(copy(key))) {
      return;
    }
    trim(marked);
    if (isNamespace) {
      KeyGroup namespace = narrowest(groups);
      Open mark = new Open(row.main() - 1, now, key);
      mark.revision = row.main();
      waiting.put(namespace, mark);
      trim(waiting.keySet());
      open.remove(namespace); // What it has lost before is another deletion.
      shortLived.ifPresent(known -> known.changed(namespace, row, now));
    }
    openOf(count(groups, row, now)).forEach(decline -> decline.lingering++);
  }

  /** Counts a deletion, and returns the groups for which it counts. */
  private List<KeyGroup> count(List<KeyGroup> groups, RevisionRecord row, Instant now) {
    KeyGroup narrowest = narrowest(groups);
    List<KeyGroup> counted = groups;
    if (announced.contains(narrowest)) {
      counted = List.of();
    } else if (isShortLived(narrowest, now)) {
      counted = List.of(narrowest);
    } else if (turnsOver(groups, row.key()) && turnover.deleted(row.key(), now)) {
      counted = List.of();
    } else {
      createdSinceDeletion = 0;
    }
    counted.forEach(group -> deleted(group, row.key(), row.main(), now));
    return counted;
  }

  /** A namespace or CRD is never routine in this way, nor is what goes with one. */
  private boolean turnsOver(List<KeyGroup> groups, ByteString key) {
    return narrowest(groups).isOfObjects()
        && !ObjectStorage.DEFAULT.isOwner(key)
        && groups.stream().noneMatch(this::hasMarkedOwner);
  }

  private boolean hasMarkedOwner(KeyGroup group) {
    return group
        .owner()
        .filter(one -> marked.contains(one) || updates.containsKey(one))
        .isPresent();
  }

  private static KeyGroup narrowest(List<KeyGroup> groups) {
    return groups.get(groups.size() - 1);
  }

  private Stream<Open> openOf(List<KeyGroup> groups) {
    return groups.stream().flatMap(group -> Stream.ofNullable(open.get(group)));
  }

  private static void trim(Set<?> oldestFirst) {
    if (oldestFirst.size() > MOST_UPDATES) {
      oldestFirst.remove(oldestFirst.iterator().next());
    }
  }

  private void deleted(KeyGroup group, ByteString key, long revision, Instant now) {
    if (open.size() >= MOST_DECLINES && !open.containsKey(group)) {
      return;
    }
    Open decline = open.computeIfAbsent(group, any -> new Open(revision - 1, now, key));
    while (!key.startsWith(decline.prefix)) {
      decline.prefix = decline.prefix.substring(0, decline.prefix.size() - 1);
    }
    decline.ownerIsMarked |= hasMarkedOwner(group) || group.owner().equals(Optional.of(key));
    decline.shortLived = isShortLived(group, now);
    decline.revision = revision;
    decline.deleted++;
    if (++decline.fallen > decline.deepest) {
      decline.deepest = decline.fallen;
      decline.deepestAt = now;
    }
    if (decline.sample.size() < SAMPLE) {
      decline.sample.add(new Removal(copy(key), revision));
    } else if (sampling.nextLong(decline.deleted) < SAMPLE) {
      decline.sample.set(sampling.nextInt(SAMPLE), new Removal(copy(key), revision));
    }
  }

  private void created(List<KeyGroup> groups, ByteString key, Instant now) {
    if (turnsOver(groups, key)) {
      turnover.created(key, now);
    }
    for (KeyGroup group : groups) {
      Open decline = open.get(group);
      if (decline != null && --decline.fallen <= 0) {
        open.remove(group);
      }
    }
    if (++createdSinceDeletion == policy.atLeast()) {
      // Work has resumed, so the next deletion is another incident.
      open.values().removeIf(decline -> decline.reported);
    }
  }

  /** A slice would keep the whole row in memory. */
  private static ByteString copy(ByteString slice) {
    return ByteString.copyFrom(slice.toByteArray());
  }

  /** Returns the declines that have deepened since they were last examined; the deepest first. */
  synchronized List<Decline> due(Instant now) {
    List<Decline> due = new ArrayList<>();
    open.forEach(
        (group, decline) -> {
          if (isDue(group, decline)) {
            due.add(decline.toDecline(group));
          }
        });
    expire(now);
    due.sort(Comparator.comparingLong(Decline::fallen).reversed());
    return due;
  }

  /**
   * Reports the oldest namespace that waits for its finalizers, and has lost too few keys to be
   * due. Those that a reported deletion covers are passed over.
   *
   * @param now {@link Instant#MAX} at the end of a log, which leaves no time to wait
   */
  synchronized Optional<Decline> nextWaiting(Instant now) {
    for (Iterator<Map.Entry<KeyGroup, Open>> all = waiting.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<KeyGroup, Open> next = all.next();
      Open mark = next.getValue();
      if (mark.revision > complete || mark.deepestAt.plus(WAITING).isAfter(now)) {
        break;
      }
      all.remove();
      if (!isShortLived(next.getKey(), mark.deepestAt)) {
        boolean isCovered =
            open.values().stream().anyMatch(one -> one.reported && one.before <= mark.before);
        announced.add(next.getKey());
        if (!isCovered) {
          mark.reported = true;
          open.put(next.getKey(), mark);
          return Optional.of(mark.toDecline(next.getKey()));
        }
      }
    }
    return Optional.empty();
  }

  /** Ends the declines that have paused, and forgets old updates. */
  synchronized void expire(Instant now) {
    open.values().removeIf(decline -> decline.deepestAt.plus(PAUSE).isBefore(now));
    Iterator<Instant> oldest = updates.values().iterator();
    while (oldest.hasNext() && oldest.next().plus(MARKING).isBefore(now)) {
      oldest.remove();
    }
  }

  /** Returns the decline of a group, if it still goes on. */
  synchronized Optional<Decline> declineOf(KeyGroup group) {
    return Optional.ofNullable(open.get(group)).map(decline -> decline.toDecline(group));
  }

  /** Returns whether a row creates a key that replaces none of those that were just deleted. */
  synchronized boolean isUnrelatedCreation(RevisionRecord row) {
    List<KeyGroup> groups = row.tombstone() ? List.of() : KeyGroup.of(row.key());
    return !groups.isEmpty()
        && row.keyValue().getVersion() == 1
        && !open.containsKey(narrowest(groups));
  }

  private boolean isShortLived(KeyGroup group, Instant now) {
    return shortLived.isPresent() && shortLived.get().isTerminating(group, now);
  }

  private boolean isRoutine(Open decline) {
    return decline.shortLived && decline.fallen < LARGE_NAMESPACE_FACTOR * policy.atLeast();
  }

  private boolean isDue(KeyGroup group, Open decline) {
    return !decline.reported
        && !isRoutine(decline)
        && decline.revision <= complete
        && decline.fallen > decline.examined
        && decline.fallen >= fewest(group)
        && (group.kind() != KeyGroup.Kind.NAMESPACE || decline.ownerIsMarked);
  }

  /** The fewest keys of a group that make a mass deletion. */
  long fewest(KeyGroup group) {
    return switch (group.kind()) {
      case NAMESPACE -> FEWEST_OF_NAMESPACE;
      case DEEP_PREFIX -> DEEP_PREFIX_FACTOR * policy.atLeast();
      case ALL, PREFIX, KUBERNETES_TYPE -> policy.atLeast();
    };
  }

  /** Records that a decline is not due again before it is a tenth deeper. */
  synchronized void examined(Decline decline) {
    Optional.ofNullable(open.get(decline.group()))
        .ifPresent(one -> one.examined = decline.fallen() + decline.fallen() / 10);
  }

  /**
   * Records that a decline is not due again, nor those of the other groups that have its keys.
   * These end when the deletion does.
   */
  synchronized void reported(Decline decline) {
    decline.sample().stream()
        .flatMap(deletion -> KeyGroup.of(deletion.key()).stream())
        .flatMap(group -> Stream.ofNullable(open.get(group)))
        .forEach(one -> one.reported = true);
    if (waiting.remove(decline.group()) != null) {
      announced.add(decline.group());
    }
  }

  /** Whether a deletion that was reported still goes on, or has ended only just. */
  synchronized boolean isReportedAndOpen() {
    return open.values().stream().anyMatch(decline -> decline.reported);
  }
}
