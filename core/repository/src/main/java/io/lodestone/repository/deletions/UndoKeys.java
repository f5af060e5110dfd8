package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys of an undo, and the values of those that changed while it was under way. Spills to disk.
 * Confined to one thread.
 */
final class UndoKeys implements AutoCloseable {
  /**
   * For each key, the first revision without the value that it gets back. After a put, also that
   * put's revision and the hash of its value.
   */
  private final SpillingMap members;

  private final KeyOverlay lastValues;
  private final List<Owned> owned = new ArrayList<>();

  /** The objects of a scope that go with these namespaces and CRDs, from their marks on. */
  private record Owned(DeletionScope scope, Map<ByteString, Long> marks) {
    Optional<Long> markOf(ByteString key) {
      return marks.isEmpty() || !scope.contains(key)
          ? Optional.empty()
          : Stream.concat(scope.head().stream(), scope.storage().owners(key).stream())
              .filter(marks::containsKey)
              .map(marks::get)
              .min(Long::compare);
    }
  }

  UndoKeys(Path spool) {
    this.members = new SpillingMap(spool, Timeline.MEMORY_BYTES);
    this.lastValues = new KeyOverlay(spool);
  }

  KeyOverlay lastValues() {
    return lastValues;
  }

  /** Adds the keys whose deletion began in a burst. */
  void addDeleted(Backup backup, DeletionScope scope, DeletionWindow window, Burst burst)
      throws IOException, InterruptedException {
    Owned objects = new Owned(scope, new HashMap<>());
    long[] end = {0};
    window.visitDeletions(
        burst,
        event -> {
          members.put(event.key(), Longs.encode(event.other()));
          end[0] = Math.max(end[0], event.other());
          if (scope.storage().isOwner(event.key())) {
            objects.marks.put(event.key(), event.revision());
          }
        });
    owned.add(objects);
    if (end[0] <= burst.first()) {
      return;
    }
    backup.walk(
        burst.first() - 1,
        end[0] - 1,
        scope,
        (row, key) -> {
          if (!row.tombstone() && scope.contains(key)) {
            Optional<Long> ends = members.get(key).map(member -> Longs.get(member, 0));
            if (row.main() < ends.or(() -> objects.markOf(key)).orElse(0L)) {
              lastValues.put(row.keyValue());
            }
          }
        });
  }

  /**
   * Adds the keys that revisions {@code [first, last]} touched, and returns whether there is one.
   */
  boolean addChanged(Backup backup, DeletionScope scope, long first, long last)
      throws IOException, InterruptedException {
    boolean[] found = {false};
    backup.walk(
        first - 1,
        last,
        scope,
        (row, key) -> {
          if (scope.contains(key)) {
            found[0] = true;
            members.put(
                ByteString.copyFrom(key.toByteArray()),
                row.tombstone() ? Longs.encode(first) : written(first, row.keyValue()));
          }
        });
    return found[0];
  }

  private static ByteString written(long first, KeyValue row) {
    return Longs.encode(first, row.getModRevision(), row.getValue().hashCode());
  }

  boolean contains(ByteString key) throws IOException {
    return members.get(key).isPresent()
        || owned.stream().anyMatch(objects -> objects.markOf(key).isPresent());
  }

  /** Whether a row is the one that the undone revisions left of its key. */
  boolean wrote(KeyValue row) throws IOException {
    return members
        .get(row.getKey())
        .filter(member -> member.equals(written(Longs.get(member, 0), row)))
        .isPresent();
  }

  EntryCursor keys() {
    return members.entries(KeyRange.all());
  }

  @Override
  public void close() throws IOException {
    try (members) {
      lastValues.close();
    }
  }
}
