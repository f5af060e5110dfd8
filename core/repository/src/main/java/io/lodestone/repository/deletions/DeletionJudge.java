package io.lodestone.repository.deletions;

import com.google.common.collect.Iterables;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.deletions.DeclineTracker.Decline;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a decline is a mass deletion. It asks {@link KeyFacts} what the changes do not
 * tell: how many keys are left, and whether the deleted ones had a lease. Confined to one thread.
 */
public final class DeletionJudge {
  /** Each makes a member walk its index. */
  private static final int MOST_EXAMINED_AT_ONCE = 8;

  private final KeyFacts facts;
  private final DeletionRule policy;

  public DeletionJudge(KeyFacts facts, DeletionRule policy) {
    this.facts = facts;
    this.policy = policy;
  }

  /** Examines the declines that are due, and returns a mass deletion that is new. */
  public Optional<MassDeletion> examine(DeclineTracker tracker, Instant now) {
    Map<MassDeletion, Decline> found = new LinkedHashMap<>();
    for (Decline decline : Iterables.limit(tracker.due(now), MOST_EXAMINED_AT_ONCE)) {
      judge(decline).ifPresent(one -> found.put(one, decline));
      tracker.examined(decline);
    }
    // The mark of a deletion that goes on covers what follows it.
    boolean covered = tracker.isReportedAndOpen();
    found.values().forEach(tracker::reported);
    return MassDeletion.naming(found.keySet()).filter(any -> !covered);
  }

  private Optional<MassDeletion> judge(Decline decline) {
    KeyGroup group = decline.group();
    if (group.kind() == KeyGroup.Kind.NAMESPACE) {
      return Optional.of(new MassDeletion(group, decline.revision(), decline.fallen(), 0));
    }
    long left = facts.count(KeyRange.prefix(group.name()), decline.revision());
    long before = left + decline.fallen() - decline.lingering();
    if (!policy.isMass(group, decline.fallen(), before)) {
      return Optional.empty();
    }
    long withoutLease =
        decline.sample().stream().filter(one -> !facts.hadLease(one.key(), one.revision())).count();
    long keys =
        Math.min(decline.fallen(), decline.deleted() * withoutLease / decline.sample().size());
    return policy.isMass(group, keys, before)
        ? Optional.of(new MassDeletion(group, decline.revision(), keys, before))
        : Optional.empty();
  }
}
