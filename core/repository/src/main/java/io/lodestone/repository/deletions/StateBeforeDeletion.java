package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.Undo;
import io.lodestone.repository.deletions.Bursts.Burst;
import io.lodestone.repository.deletions.DeletionWindow.Backup;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The set of keys that an undo brings back, each in its last state before its own deletion or
 * change. Get one from a {@link DeletionResolver}. Spills to disk. Confined to one thread.
 */
public final class StateBeforeDeletion implements Closeable {
  private final Backup backup;
  private final DeletedSelection selection;

  /**
   * For a deleted key, the first revision without the value that it gets back. For a changed one,
   * what the change wrote.
   */
  private final SpillingMap members;

  /** The values that differ from those at {@link #revision}. */
  private final KeyOverlay overlay;

  private final List<Owned> owned = new ArrayList<>();
  private final List<Deletion> deletions = new ArrayList<>();
  private final List<DeletionScope> present = new ArrayList<>();
  private long revision;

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

  private StateBeforeDeletion(Backup backup, DeletedSelection selection) {
    this.backup = backup;
    this.selection = selection;
    this.members = new SpillingMap(backup.spool(), Timeline.MEMORY_BYTES);
    this.overlay = new KeyOverlay(backup.spool());
  }

  /** Returns empty if the lineage has no deletion of any of the keys. */
  static Optional<StateBeforeDeletion> find(
      Repository repository, Lineage lineage, DeletedSelection selection, Path spool)
      throws IOException, InterruptedException {
    Backup backup = Backup.open(repository, lineage, spool, LogWalk.OBJECTS_AHEAD);
    StateBeforeDeletion state = new StateBeforeDeletion(backup, selection);
    Optional<Undo> changes =
        selection.choice().undo().filter(undo -> undo.kind() == Undo.Kind.CHANGE);
    boolean found = false;
    try {
      found = changes.isPresent() ? state.addChanged(changes.get()) : state.search();
      return found ? Optional.of(state) : Optional.empty();
    } finally {
      if (!found) {
        state.close();
      }
    }
  }

  /** Adds the selected keys that some revisions touched, and returns whether there is one. */
  private boolean addChanged(Undo undo) throws IOException, InterruptedException {
    revision = undo.first() - 1;
    long last = undo.last().orElseThrow();
    for (DeletionScope scope : selection.deleted()) {
      // Across a gap, the log would show the changes of all its revisions as those of one.
      backup.index().covering(undo.first()).requireKept(scope.range());
      backup.index().covering(last).requireKept(scope.range());
      backup.walk(
          revision,
          last,
          scope,
          (row, key) -> {
            if (scope.contains(key)) {
              members.put(
                  ByteString.copyFrom(key.toByteArray()),
                  row.tombstone() ? Longs.encode(row.main()) : written(row.keyValue()));
            }
          });
    }
    return changedKeys().next();
  }

  private static ByteString written(KeyValue row) {
    return Longs.encode(row.getModRevision(), row.getValue().hashCode());
  }

  /** Adds the keys whose deletion began in a burst. */
  private void addDeleted(DeletionScope scope, DeletionWindow window, Burst burst)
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
              overlay.put(row.keyValue());
            }
          }
        });
  }

  private boolean search() throws IOException, InterruptedException {
    DeletionFinder finder = new DeletionFinder(backup);
    IdentityHashMap<DeletionScope, Long> points = new IdentityHashMap<>();
    List<DeletionScope> done = new ArrayList<>();
    for (DeletionScope scope : selection.deleted()) {
      Optional<Deletion> found =
          finder.find(without(done, scope), selection.choice(), this::addDeleted);
      if (found.isPresent()) {
        deletions.add(found.get());
        points.put(scope, found.get().before());
        done.add(scope);
      } else if (selection.choice().undo().isEmpty()) {
        present.add(scope);
      }
    }
    present.addAll(selection.present());
    if (deletions.isEmpty()) {
      return false;
    }
    deletions.sort(Comparator.comparingLong(Deletion::before));
    revision = deletions.get(0).before();
    for (DeletionScope scope : present) {
      points.put(scope, Math.min(selection.choice().upTo(), contents().newestRevision()));
    }
    done.clear();
    for (DeletionScope scope : selection.all()) {
      if (points.containsKey(scope)) {
        advance(without(done, scope), points.get(scope));
        done.add(scope);
      }
    }
    return true;
  }

  /** A key belongs to the first scope that has it. */
  private static DeletionScope without(List<DeletionScope> earlier, DeletionScope scope) {
    List<DeletionScope> others = List.copyOf(earlier);
    return scope.narrowedTo(key -> others.stream().noneMatch(other -> other.contains(key)));
  }

  /** Brings a scope from the common revision to its own. */
  private void advance(DeletionScope scope, long revision) throws IOException {
    if (revision == revision()) {
      return;
    }
    BackupState later = contents().at(revision);
    if (!scope.range().isSingle()) {
      later.changesSince(
          contents().at(revision()),
          scope.range(),
          scope::contains,
          (before, after) -> replace(before.or(() -> after).orElseThrow().getKey(), after));
    } else if (scope.contains(scope.range().start())) {
      ByteString key = scope.range().start();
      Optional<KeyValue> row = later.get(key).map(RevisionRecord::keyValue);
      if (row.filter(kept -> kept.getModRevision() <= revision()).isEmpty()) {
        replace(key, row);
      }
    }
  }

  private void replace(ByteString key, Optional<KeyValue> row) throws IOException {
    if (overlay.replaces(key)) {
      return; // It changed again during its deletion.
    }
    if (row.isPresent()) {
      overlay.put(row.get());
    } else {
      overlay.remove(key);
    }
  }

  public Lineage lineage() {
    return backup.lineage();
  }

  /** The revision before the first deletion. */
  public long revision() {
    return revision;
  }

  /** Whether a key is in the set, or in a scope without a deletion, which has its newest state. */
  public boolean contains(ByteString key) throws IOException {
    return present.stream().anyMatch(scope -> scope.contains(key))
        || (selection.deleted().stream().anyMatch(scope -> scope.contains(key)) && isMember(key));
  }

  private boolean isMember(ByteString key) throws IOException {
    return members.get(key).isPresent()
        || owned.stream().anyMatch(objects -> objects.markOf(key).isPresent());
  }

  public boolean isOfChanges() {
    return deletions.isEmpty();
  }

  /** Whether the {@link Deletion#undo} of its only deletion names all of it. */
  public boolean isOfOneDeletion() {
    return deletions.size() == 1 && present.isEmpty();
  }

  /** For an undo of changes, whether a cluster's row is still the one that they wrote. */
  public boolean wrote(KeyValue row) throws IOException {
    return members.get(row.getKey()).equals(Optional.of(written(row)));
  }

  /**
   * For an undo of changes, the keys that they touched, in order. Only the cursor's keys matter.
   */
  public EntryCursor changedKeys() {
    return members.entries(KeyRange.all());
  }

  /** One for each scope that was deleted, the oldest first. None for an undo of changes. */
  public List<Deletion> deletions() {
    return List.copyOf(deletions);
  }

  public BackupContents contents() {
    return backup.contents();
  }

  /** The set, amid the other keys as they were at {@link #revision}. Valid until this is closed. */
  public BackupState state() throws IOException {
    return contents().at(revision()).with(overlay);
  }

  /**
   * Puts the later versions into a stream that ends at {@link #revision}. The result is fit only
   * for a reader of the selected keys. Closing it also closes the stream and this.
   */
  public RevisionStream applyTo(RevisionStream stream) {
    return new OverlaidStream(stream, overlay, this);
  }

  @Override
  public void close() throws IOException {
    try (members) {
      overlay.close();
    }
  }
}
