package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.repository.deletions.Terminations.Termination;
import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Follows a cluster's changes, and finds the groups of keys that shrink. A decline begins with a
 * deletion. It ends when as many keys were created, or after {@link #PAUSE} without a new low. Its
 * memory is bounded, and it knows nothing of the keys that do not change. It only raises alarms;
 * the point to restore comes from the {@link DeletionHistory}.
 *
 * <p>A Kubernetes object counts as deleted from its mark on, since finalizers can keep its key for
 * hours. So does a namespace that {@linkplain #WAITING waits}. Objects that {@linkplain Turnover
 * come and go} do not count.
 *
 * <p>The deletion of a {@linkplain Terminations short-lived namespace} is routine, unless it is
 * large. Its objects count for no other group, so it neither raises an alarm nor hides one.
 * Thread-safe.
 */
public final class DeclineTracker {
  public static final Duration PAUSE = Bursts.PAUSE;

  /** Kubernetes removes an empty namespace in five seconds. One that takes this long has pods. */
  private static final Duration WAITING = Duration.ofSeconds(15);

  private static final ObjectStorage STORAGE = ObjectStorage.DEFAULT;
  private static final int LARGE_NAMESPACE_FACTOR = 5;
  private static final int MOST_REMEMBERED = 20_000;
  private static final int SAMPLE = 32;

  private final DeletionRule policy;
  private final Predicate<ByteString> counted;
  private final Terminations terminations = new Terminations();
  private final Map<KeyGroup, Open> open = new HashMap<>();

  /** The objects that were counted at their mark, and are not removed yet; the oldest first. */
  private final Set<ByteString> marked = new LinkedHashSet<>();

  /** When the objects that exist were seen to appear; the oldest first. */
  private final Map<ByteString, Instant> appeared = new LinkedHashMap<>();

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
   * @param fallen the keys that were deleted, less those that were created meanwhile
   * @param lingering how many of the deleted keys are only marked so far
   * @param sample some of the {@code deleted}, each as likely as any other
   */
  record Decline(
      KeyGroup group,
      long revision,
      long fallen,
      long deleted,
      long lingering,
      List<Removal> sample) {}

  private static final class Open {
    final List<Removal> sample = new ArrayList<>();
    long revision;
    long fallen;
    long deleted;
    long lingering;
    long deepest;
    long examined;
    boolean ownerIsMarked;
    boolean shortLived;
    boolean reported;
    Instant deepestAt = Instant.MIN;
  }

  public DeclineTracker(DeletionRule policy) {
    this.policy = policy;
    this.counted = policy.countedKeys();
  }

  /** Forgets the deletions that are under way. */
  public synchronized void clear() {
    open.clear();
    marked.clear();
    terminations.clear();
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
    if (!row.tombstone() && open.isEmpty() && !STORAGE.isObject(key)) {
      return;
    }
    List<KeyGroup> groups = counted.test(key) ? STORAGE.groups(key) : List.of();
    if (groups.isEmpty()) {
      return;
    }
    if (row.tombstone() && marked.remove(key)) {
      openOf(groups).forEach(decline -> decline.lingering = Math.max(0, decline.lingering - 1));
    } else if (row.tombstone()) {
      count(groups, row, now);
    }
    if (STORAGE.isOwner(key)) {
      Instant since = appeared.getOrDefault(key, Instant.MIN);
      terminations.changed(STORAGE.ownedBy(copy(key)), row, since, now);
    }
    if (row.tombstone()) {
      appeared.remove(key);
    } else if (row.keyValue().getVersion() == 1) {
      created(groups, key, now);
    } else if (STORAGE.isMarked(row.keyValue()) && marked.add(copy(key))) {
      trim(marked);
      if (STORAGE.isNamespace(key)) {
        open.remove(STORAGE.ownedBy(key)); // What it has lost before is another deletion.
      }
      openOf(count(groups, row, now)).forEach(decline -> decline.lingering++);
    }
  }

  /** Counts a deletion, and returns the groups for which it counts. */
  private List<KeyGroup> count(List<KeyGroup> groups, RevisionRecord row, Instant now) {
    KeyGroup narrowest = groups.get(groups.size() - 1);
    Optional<Termination> namespace = terminations.of(narrowest, now);
    List<KeyGroup> affected = groups;
    if (namespace.filter(Termination::isReported).isPresent()) {
      affected = List.of();
    } else if (namespace.filter(Termination::isShortLived).isPresent()) {
      affected = List.of(narrowest);
    } else if (turnsOver(groups, row.key(), now)
        && turnover.deleted(row.key(), appeared.getOrDefault(row.key(), Instant.MIN), now)) {
      affected = List.of();
    } else {
      createdSinceDeletion = 0;
    }
    affected.forEach(group -> deleted(group, row.key(), row.main(), now));
    return affected;
  }

  /** A namespace or CRD is never routine in this way, nor is what goes with one. */
  private boolean turnsOver(List<KeyGroup> groups, ByteString key, Instant now) {
    return STORAGE.isObject(key)
        && !STORAGE.isOwner(key)
        && groups.stream().allMatch(group -> terminations.of(group, now).isEmpty());
  }

  private Stream<Open> openOf(List<KeyGroup> groups) {
    return groups.stream().flatMap(group -> Stream.ofNullable(open.get(group)));
  }

  /** Beyond a bound, the oldest is forgotten, and its deletion counts like any other. */
  static void trim(Set<?> oldestFirst) {
    if (oldestFirst.size() > MOST_REMEMBERED) {
      oldestFirst.remove(oldestFirst.iterator().next());
    }
  }

  private void deleted(KeyGroup group, ByteString key, long revision, Instant now) {
    if (open.size() >= MOST_REMEMBERED && !open.containsKey(group)) {
      return;
    }
    Open decline = open.computeIfAbsent(group, any -> new Open());
    Optional<Termination> owner = terminations.of(group, now);
    decline.ownerIsMarked |= owner.isPresent() || group.owner().equals(Optional.of(key));
    decline.shortLived = owner.filter(Termination::isShortLived).isPresent();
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
    if (STORAGE.isObject(key)) {
      appeared.put(copy(key), now);
      trim(appeared.keySet());
      turnover.created(key);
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
  static ByteString copy(ByteString slice) {
    return ByteString.copyFrom(slice.toByteArray());
  }

  /** Returns the declines that have deepened since they were last examined; the deepest first. */
  synchronized List<Decline> due(Instant now) {
    List<Decline> due = new ArrayList<>();
    open.forEach(
        (group, one) -> {
          if (isDue(group, one, now)) {
            List<Removal> sample = List.copyOf(one.sample);
            due.add(
                new Decline(group, one.revision, one.fallen, one.deleted, one.lingering, sample));
          }
        });
    open.values().removeIf(decline -> decline.deepestAt.plus(PAUSE).isBefore(now));
    due.sort(Comparator.comparingLong(Decline::fallen).reversed());
    return due;
  }

  private boolean isDue(KeyGroup group, Open decline, Instant now) {
    boolean isLarge = decline.fallen >= policy.fewest(group);
    if (group.kind() == KeyGroup.Kind.NAMESPACE) {
      boolean waits =
          terminations
              .of(group, now)
              .filter(one -> one.isCertain() && !one.since().plus(WAITING).isAfter(now))
              .isPresent();
      isLarge =
          decline.shortLived
              ? decline.fallen >= LARGE_NAMESPACE_FACTOR * policy.atLeast()
              : waits || (isLarge && decline.ownerIsMarked);
    }
    return isLarge
        && !decline.reported
        && decline.revision <= complete
        && decline.fallen > decline.examined;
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
    for (Removal removal : decline.sample()) {
      openOf(STORAGE.groups(removal.key())).forEach(one -> one.reported = true);
    }
    terminations.reported(decline.group());
  }

  /** Whether a deletion that was reported still goes on, or has ended only just. */
  synchronized boolean isReportedAndOpen() {
    return open.values().stream().anyMatch(decline -> decline.reported);
  }
}
