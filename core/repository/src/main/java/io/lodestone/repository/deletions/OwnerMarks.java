package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
  private static final ByteString ENCRYPTED = ByteString.copyFromUtf8("k8s:enc:");

  private final ObjectStorage storage;
  private final Map<ByteString, Mark> marks = new HashMap<>();

  /**
   * @param isHidden whether the real mark may be a later update, or none
   */
  record Mark(ByteString owner, long revision, boolean isHidden) {}

  OwnerMarks(ObjectStorage storage) {
    this.storage = storage;
  }

  /**
   * If a deletion starts at a hidden mark, returns the updates that may be the real one, the oldest
   * first. Returns none if its start is certain, as when the owner's only update led to its
   * removal.
   */
  static List<Long> possibleMarks(Deletion deletion, BackupContents contents) throws IOException {
    ObjectStorage storage = ObjectStorage.DEFAULT;
    ByteString key = deletion.sample().get(0);
    for (ByteString owner : storage.isOwner(key) ? List.of(key) : storage.owners(key)) {
      List<KeyValue> rows = new ArrayList<>();
      if (contents.newest().covers(KeyRange.single(owner))) {
        contents.history(owner, deletion.before(), Long.MAX_VALUE, (version, row) -> rows.add(row));
      }
      List<Long> updates =
          rows.stream()
              .takeWhile(row -> row.getVersion() > 1 && storage.timestamps(row).isEmpty())
              .map(KeyValue::getModRevision)
              .toList();
      if (updates.contains(deletion.before() + 1) && (updates.size() > 1 || rows.size() == 1)) {
        return updates;
      }
    }
    return List.of();
  }

  /**
   * Returns the encrypted namespaces that may have been terminating since a revision, each with its
   * first update since. One that waits for its pods has lost no key, but has a mark and a status.
   */
  static Map<ByteString, Long> possiblyWaiting(long after, BackupContents contents)
      throws IOException {
    ByteString folder = ByteString.copyFromUtf8(KeyGroup.REGISTRY + KeyGroup.NAMESPACES + "/");
    BackupState newest = contents.newest();
    if (!newest.covers(KeyRange.prefix(folder))
        || newest
            .get(folder.concat(ByteString.copyFromUtf8("kube-system")))
            .filter(row -> row.keyValue().getValue().startsWith(ENCRYPTED))
            .isEmpty()) {
      return Map.of();
    }
    Map<ByteString, Long> first = new HashMap<>();
    Map<ByteString, Long> waiting = new LinkedHashMap<>();
    contents.history(
        KeyRange.prefix(folder),
        after,
        Long.MAX_VALUE,
        (version, row) -> {
          if (row.getVersion() <= 1) {
            first.remove(row.getKey());
            waiting.remove(row.getKey());
          } else if (first.containsKey(row.getKey())) {
            waiting.put(row.getKey(), first.get(row.getKey()));
          } else {
            first.put(row.getKey(), version.revision());
          }
        });
    return waiting;
  }

  /** Takes a put of a namespace or CRD. */
  void updated(RevisionRecord row, ByteString owner) {
    Optional<ObjectTimestamps> stamps = storage.timestamps(row.keyValue());
    boolean isHidden = stamps.isEmpty() && row.keyValue().getVersion() > 1;
    if (isHidden || stamps.flatMap(ObjectTimestamps::deletedSeconds).isPresent()) {
      marks.putIfAbsent(owner, new Mark(owner, row.main(), isHidden));
    } else {
      marks.remove(owner);
    }
  }

  /** Takes the tombstone of a namespace or CRD, and returns its mark. */
  Optional<Mark> removed(ByteString owner) {
    return Optional.ofNullable(marks.remove(owner));
  }

  /** Takes a change of any other object, and returns the first mark among its owners. */
  Optional<Mark> changed(RevisionRecord row, ByteString key) {
    if (marks.isEmpty()) {
      return Optional.empty();
    }
    List<ByteString> owners = storage.owners(key);
    if (!row.tombstone() && row.keyValue().getVersion() == 1) {
      owners.forEach(
          owner -> marks.computeIfPresent(owner, (any, mark) -> mark.isHidden ? null : mark));
    }
    return owners.stream()
        .flatMap(owner -> Stream.ofNullable(marks.get(owner)))
        .min(Comparator.comparingLong(Mark::revision));
  }
}
