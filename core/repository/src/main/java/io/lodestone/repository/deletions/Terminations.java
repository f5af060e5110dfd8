package io.lodestone.repository.deletions;

import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells an alarm which namespaces and CRDs Kubernetes is deleting, and which of the namespaces are
 * less than a day old.
 *
 * <p>The update that marks a namespace for deletion has both timestamps. So a restarted agent knows
 * its age without a request. If the object is encrypted, its age counts from when it was seen to
 * appear, and any recent update counts as the mark. Its memory is bounded. Not thread-safe.
 */
final class Terminations {
  private static final Duration SHORT_LIFE = Duration.ofDays(1);

  /** How long Kubernetes may take from marking an object to deleting it. */
  private static final Duration MARKING = Duration.ofMinutes(2);

  /** By the group that goes with the owner, the oldest first. */
  private final Map<KeyGroup, Termination> marked = new LinkedHashMap<>();

  /**
   * @param isCertain false if the update is encrypted, and so may be another
   */
  record Termination(Instant since, boolean isCertain, boolean isShortLived, boolean isReported) {}

  /** Takes a change of the namespace or CRD with which a group is deleted. */
  void changed(KeyGroup owned, RevisionRecord row, Instant appeared, Instant now) {
    if (row.tombstone() || row.keyValue().getVersion() == 1) {
      marked.remove(owned);
      return;
    }
    boolean isNamespace = owned.kind() == KeyGroup.Kind.NAMESPACE;
    Optional<ObjectTimestamps> stamps = ObjectTimestamps.parse(row.keyValue().getValue());
    if (stamps.isEmpty()) {
      boolean isYoung = appeared.plus(SHORT_LIFE).isAfter(now);
      marked.put(owned, new Termination(now, false, isNamespace && isYoung, false));
    } else if (stamps.get().deletedSeconds().isPresent()) {
      long age = stamps.get().deletedSeconds().get() - stamps.get().createdSeconds();
      boolean isYoung = age < SHORT_LIFE.toSeconds();
      marked.putIfAbsent(owned, new Termination(now, true, isNamespace && isYoung, false));
    }
    DeclineTracker.trim(marked.keySet());
  }

  Optional<Termination> of(KeyGroup owned, Instant now) {
    return Optional.ofNullable(marked.get(owned))
        .filter(one -> one.isCertain || one.since.plus(MARKING).isAfter(now));
  }

  /** Records that an alarm was raised for a group, however long it will go on losing keys. */
  void reported(KeyGroup owned) {
    marked.computeIfPresent(
        owned,
        (any, one) -> new Termination(one.since, one.isCertain, one.isShortLived, one.isCertain));
  }

  /** Forgets the deletions that are under way. */
  void clear() {
    marked.clear();
  }
}
