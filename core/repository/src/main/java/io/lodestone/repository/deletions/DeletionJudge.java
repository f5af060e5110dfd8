package io.lodestone.repository.deletions;

import com.google.common.collect.Iterables;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.deletions.DeclineTracker.Decline;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a decline is a mass deletion. It asks {@link KeyFacts} what the changes do not
 * tell: how many keys are left, and whether the deleted ones had a lease. Confined to one thread.
 */
public final class DeletionJudge {
  /** Each makes a member walk its index. */
  private static final int MOST_EXAMINED_AT_ONCE = 8;

  /** A narrower group names a deletion if it has this share of the widest one's keys. */
  private static final double NEARLY_ALL = 0.9;

  private final KeyFacts facts;
  private final DeletionRule policy;

  public DeletionJudge(KeyFacts facts, DeletionRule policy) {
    this.facts = facts;
    this.policy = policy;
  }

  /** Examines the declines that are due, and returns a mass deletion that is new. */
  public Optional<MassDeletion> examine(DeclineTracker tracker, Instant now) {
    return examineDeclines(tracker, now).or(() -> nextWaiting(tracker, now));
  }

  /** Returns a namespace that waits for its finalizers, and is not reported yet. */
  static Optional<MassDeletion> nextWaiting(DeclineTracker tracker, Instant now) {
    return tracker.nextWaiting(now).map(namespace -> MassDeletion.of(namespace, 1, 0));
  }

  private Optional<MassDeletion> examineDeclines(DeclineTracker tracker, Instant now) {
    Map<MassDeletion, Decline> found = new LinkedHashMap<>();
    for (Decline decline : Iterables.limit(tracker.due(now), MOST_EXAMINED_AT_ONCE)) {
      judge(decline, tracker.fewest(decline.group())).ifPresent(one -> found.put(one, decline));
      tracker.examined(decline);
    }
    // The mark of a deletion that goes on covers what follows it.
    boolean covered = tracker.isReportedAndOpen();
    found.values().forEach(tracker::reported);
    // Deletions that are found together are one incident.
    Set<KeyGroup> together =
        found.keySet().stream()
            .map(MassDeletion::group)
            .filter(group -> group.kind() != KeyGroup.Kind.ALL)
            .collect(Collectors.toSet());
    long most = found.keySet().stream().mapToLong(MassDeletion::keys).max().orElse(0);
    return found.keySet().stream()
        .filter(one -> !covered && (double) one.keys() >= NEARLY_ALL * (double) most)
        .max(Comparator.comparing(one -> one.group().kind()))
        .map(one -> one.with(together));
  }

  private Optional<MassDeletion> judge(Decline decline, long fewest) {
    KeyGroup group = decline.group();
    if (group.kind() == KeyGroup.Kind.NAMESPACE) {
      return Optional.of(MassDeletion.of(decline, decline.fallen(), 0));
    }
    long before = count(group, decline.revision()) + decline.fallen() - decline.lingering();
    if (!isMass(decline.fallen(), before, fewest)) {
      return Optional.empty();
    }
    long withoutLease =
        decline.sample().stream().filter(one -> !facts.hadLease(one.key(), one.revision())).count();
    long keys =
        Math.min(decline.fallen(), decline.deleted() * withoutLease / decline.sample().size());
    return isMass(keys, before, fewest)
        ? Optional.of(MassDeletion.of(decline, keys, before))
        : Optional.empty();
  }

  private boolean isMass(long keys, long of, long fewest) {
    return keys >= fewest && keys * 100 >= of * policy.percent();
  }

  private long count(KeyGroup group, long revision) {
    KeyRange wanted = group.name().isEmpty() ? KeyRange.all() : KeyRange.prefix(group.name());
    return facts.count(wanted, revision);
  }
}
