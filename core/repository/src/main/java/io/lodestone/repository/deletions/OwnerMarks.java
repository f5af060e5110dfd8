package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Follows the namespaces and CRDs that Kubernetes is deleting. The deletion of their objects begins
 * with the update that sets their {@code deletionTimestamp}.
 *
 * <p>Encryption at rest hides that update. Then it is taken to be the last one before their objects
 * start to go. Confined to one thread.
 */
final class OwnerMarks {
  /** How long Kubernetes may take from marking an owner to deleting its first object. */
  private static final Duration LONGEST_DELAY = Duration.ofMinutes(2);

  /** Kubernetes updates the status of a CRD right after it has marked it. */
  private static final Duration SAME_STEP = Duration.ofSeconds(2);

  private final ObjectStorage storage;
  private final Map<ByteString, Mark> marks = new HashMap<>();
  private final Map<ByteString, Update> hiddenUpdates = new HashMap<>();

  /** How much is known of the update with which a deletion began. */
  enum Evidence {
    READ,
    GUESSED,
    /** Guessed, but the namespace has lost its default account, so it is surely being deleted. */
    CONFIRMED
  }

  record Mark(ByteString owner, long revision, Evidence evidence) {
    boolean isHidden() {
      return evidence != Evidence.READ;
    }
  }

  private record Update(long revision, LogTime time) {}

  OwnerMarks(ObjectStorage storage) {
    this.storage = storage;
  }

  /** Takes a put of a namespace or CRD. */
  void updated(RevisionRecord row, ByteString owner, LogTime now) {
    Optional<ObjectTimestamps> stamps = storage.timestamps(row.keyValue());
    if (stamps.flatMap(ObjectTimestamps::deletedSeconds).isPresent()) {
      marks.putIfAbsent(owner, new Mark(owner, row.main(), Evidence.READ));
    } else if (stamps.isEmpty() && row.keyValue().getVersion() > 1) {
      hiddenUpdates.merge(
          owner,
          new Update(row.main(), now),
          (earlier, later) -> now.since(earlier.time).compareTo(SAME_STEP) < 0 ? earlier : later);
    } else {
      forget(owner);
    }
  }

  /** Takes the tombstone of a namespace or CRD, and returns its mark. */
  Optional<Mark> removed(ByteString owner, LogTime now) {
    guess(owner, now, Evidence.GUESSED);
    Optional<Mark> mark = Optional.ofNullable(marks.get(owner));
    forget(owner);
    return mark;
  }

  /** Takes a change of any other object, and returns the first mark among its owners. */
  Optional<Mark> changed(RevisionRecord row, ByteString key, LogTime now) {
    if (marks.isEmpty() && hiddenUpdates.isEmpty()) {
      return Optional.empty();
    }
    for (ByteString owner : storage.owners(key)) {
      if (row.tombstone()) {
        boolean account = key.toStringUtf8().matches(".*/serviceaccounts/[^/]+/default");
        guess(owner, now, account ? Evidence.CONFIRMED : Evidence.GUESSED);
      } else if (row.keyValue().getVersion() == 1
          && Optional.ofNullable(marks.get(owner)).map(Mark::isHidden).orElse(true)) {
        forget(owner); // Kubernetes creates nothing that a terminating owner would delete.
      }
    }
    return storage.owners(key).stream()
        .flatMap(owner -> Optional.ofNullable(marks.get(owner)).stream())
        .min(Comparator.comparingLong(Mark::revision));
  }

  private void guess(ByteString owner, LogTime now, Evidence evidence) {
    Mark known = marks.get(owner);
    Update update = hiddenUpdates.get(owner);
    if (update == null || (known != null && known.evidence != Evidence.GUESSED)) {
      return;
    }
    if (now.since(update.time).compareTo(LONGEST_DELAY) < 0) {
      marks.put(owner, new Mark(owner, update.revision, evidence));
    } else {
      forget(owner);
    }
  }

  private void forget(ByteString owner) {
    marks.remove(owner);
    hiddenUpdates.remove(owner);
  }
}
