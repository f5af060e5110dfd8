package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Follows the namespaces and CRDs that Kubernetes is deleting. The deletion of their objects begins
 * with the update that sets their {@code deletionTimestamp}.
 *
 * <p>Encryption at rest hides which update that is. Kubernetes creates nothing in a terminating
 * owner, so the earliest possible one is the first after the last creation. That one stands in,
 * since the owner is certainly intact before it. Confined to one thread.
 */
final class OwnerMarks {
  private final ObjectStorage storage;
  private final Map<ByteString, Mark> marks = new HashMap<>();

  /** The hidden marks by revision, except where an owner's only update has led to its removal. */
  private final Map<Long, Mark> uncertain = new HashMap<>();

  /**
   * @param possible for a hidden mark, the updates that may be the real one, the oldest first
   */
  record Mark(ByteString owner, long revision, List<Long> possible) {
    boolean isHidden() {
      return !possible.isEmpty();
    }
  }

  OwnerMarks(ObjectStorage storage) {
    this.storage = storage;
  }

  /** If a deletion starts at a mark that may be the wrong one, returns all that are possible. */
  List<Long> possibleMarks(long revision) {
    return Optional.ofNullable(uncertain.get(revision)).map(Mark::possible).orElse(List.of());
  }

  /** The marks of the owners that still exist. */
  List<Mark> open() {
    return List.copyOf(marks.values());
  }

  /** Takes a put of a namespace or CRD, and returns its mark. */
  Optional<Mark> updated(RevisionRecord row, ByteString owner) {
    Optional<ObjectTimestamps> stamps = storage.timestamps(row.keyValue());
    if (stamps.isEmpty() && row.keyValue().getVersion() > 1) {
      Mark mark = marks.computeIfAbsent(owner, any -> new Mark(any, row.main(), new ArrayList<>()));
      mark.possible.add(row.main());
      uncertain.put(mark.revision, mark);
    } else if (stamps.flatMap(ObjectTimestamps::deletedSeconds).isPresent()) {
      marks.putIfAbsent(owner, new Mark(owner, row.main(), new ArrayList<>()));
    } else {
      marks.remove(owner);
    }
    return Optional.ofNullable(marks.get(owner));
  }

  /** Takes the tombstone of a namespace or CRD, and returns its mark. */
  Optional<Mark> removed(ByteString owner) {
    Optional<Mark> mark = Optional.ofNullable(marks.remove(owner));
    mark.filter(one -> one.possible.size() == 1).ifPresent(one -> uncertain.remove(one.revision));
    return mark;
  }

  /** Takes a change of any other object, and returns the first mark among its owners. */
  Optional<Mark> changed(RevisionRecord row, ByteString key) {
    if (marks.isEmpty()) {
      return Optional.empty();
    }
    List<ByteString> owners = storage.owners(key);
    if (!row.tombstone() && row.keyValue().getVersion() == 1) {
      owners.forEach(
          owner -> marks.computeIfPresent(owner, (any, mark) -> mark.isHidden() ? null : mark));
    }
    return owners.stream()
        .flatMap(owner -> Stream.ofNullable(marks.get(owner)))
        .min(Comparator.comparingLong(Mark::revision));
  }
}
