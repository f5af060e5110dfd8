package io.lodestone.repository.deletions;

import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the namespaces that Kubernetes is deleting within a day of their creation.
 *
 * <p>The update that marks a namespace for deletion has both timestamps. So a restarted agent knows
 * its age without a request. If the object is encrypted, its create revision gives the age, and any
 * recent update counts as the mark. Not thread-safe.
 */
final class ShortLivedNamespaces {
  static final Duration MAX_AGE = Duration.ofDays(1);

  /** Beyond this, the oldest is forgotten, and its deletion counts like any other. */
  private static final int MAX_TRACKED = 10_000;

  private final ObservedTimes times;
  private final Map<KeyGroup, Instant> terminatingUntil = new LinkedHashMap<>();

  ShortLivedNamespaces(ObservedTimes times) {
    this.times = times;
  }

  /** Takes a change of the Namespace object itself. */
  void changed(KeyGroup namespace, RevisionRecord row, Instant now) {
    terminatingUntil.remove(namespace);
    if (!row.tombstone() && row.keyValue().getVersion() > 1) {
      markExpiry(row.keyValue(), now).ifPresent(until -> terminatingUntil.put(namespace, until));
    }
    if (terminatingUntil.size() > MAX_TRACKED) {
      terminatingUntil.remove(terminatingUntil.keySet().iterator().next());
    }
  }

  /** Empty if the namespace is not known to be young, or is known not to be marked. */
  private Optional<Instant> markExpiry(KeyValue update, Instant now) {
    Optional<ObjectTimestamps> stamps = ObjectTimestamps.parse(update.getValue());
    if (stamps.isPresent()) {
      return stamps
          .get()
          .deletedSeconds()
          .filter(deleted -> deleted - stamps.get().createdSeconds() < MAX_AGE.toSeconds())
          .map(deleted -> Instant.MAX);
    }
    return times.isAfter(update.getCreateRevision(), now.minus(MAX_AGE))
        ? Optional.of(now.plus(DeclineTracker.MARKING))
        : Optional.empty();
  }

  boolean isTerminating(KeyGroup group, Instant now) {
    return now.isBefore(terminatingUntil.getOrDefault(group, Instant.MIN));
  }

  void clear() {
    terminatingUntil.clear();
  }
}
