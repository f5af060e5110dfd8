package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.Undo;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.spill.EntryCursor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The set of keys that an undo brings back, each in its last state before its own deletion or
 * change. Get one from a {@link DeletionResolver}. Spills to disk. Confined to one thread.
 */
public final class StateBeforeDeletion implements AutoCloseable {
  private final Lineage lineage;
  private final BackupContents contents;
  private final UndoKeys keys;
  private final KeyOverlay overlay;
  private final DeletedSelection selection;
  private final List<Deletion> deletions = new ArrayList<>();
  private final List<DeletionScope> present = new ArrayList<>();
  private long revision;

  private StateBeforeDeletion(
      Lineage lineage, BackupContents contents, DeletedSelection selection, Path spool) {
    this.lineage = lineage;
    this.contents = contents;
    this.selection = selection;
    this.keys = new UndoKeys(spool);
    this.overlay = keys.lastValues();
  }

  /** Returns empty if the lineage has no deletion of any of the keys. */
  static Optional<StateBeforeDeletion> find(
      Repository repository, Lineage lineage, DeletedSelection selection, Path spool)
      throws IOException, InterruptedException {
    StateBeforeDeletion state =
        new StateBeforeDeletion(lineage, repository.contents(lineage, spool), selection, spool);
    Optional<Undo> changes =
        selection.choice().undo().filter(undo -> undo.kind() == Undo.Kind.CHANGE);
    boolean found = false;
    try {
      DeletionFinder finder = new DeletionFinder(repository, lineage, spool);
      found =
          changes.isPresent() ? state.searchChanges(finder, changes.get()) : state.search(finder);
      return found ? Optional.of(state) : Optional.empty();
    } finally {
      if (!found) {
        state.close();
      }
    }
  }

  private boolean searchChanges(DeletionFinder finder, Undo undo)
      throws IOException, InterruptedException {
    revision = undo.first() - 1;
    boolean found = false;
    for (DeletionScope scope : selection.deleted()) {
      found |= finder.findChanges(scope, undo, keys);
    }
    return found;
  }

  private boolean search(DeletionFinder finder) throws IOException, InterruptedException {
    IdentityHashMap<DeletionScope, Long> points = new IdentityHashMap<>();
    List<DeletionScope> done = new ArrayList<>();
    for (DeletionScope scope : selection.deleted()) {
      Optional<Deletion> found = finder.find(without(done, scope), selection.choice(), keys);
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
      points.put(scope, Math.min(selection.choice().upTo(), contents.newestRevision()));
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
    return new DeletionScope(
        scope.range(),
        key -> scope.contains(key) && others.stream().noneMatch(other -> other.contains(key)),
        scope.head(),
        scope.wanted(),
        scope.storage());
  }

  /** Brings a scope from the common revision to its own. */
  private void advance(DeletionScope scope, long revision) throws IOException {
    if (revision == revision()) {
      return;
    }
    BackupState later = contents.at(revision);
    if (!scope.range().isSingle()) {
      later.changesSince(
          contents.at(revision()),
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
    return lineage;
  }

  /** The revision before the first deletion. */
  public long revision() {
    return revision;
  }

  /** Whether a key is in the set, or in a scope without a deletion, which has its newest state. */
  public boolean contains(ByteString key) throws IOException {
    return present.stream().anyMatch(scope -> scope.contains(key))
        || (selection.deleted().stream().anyMatch(scope -> scope.contains(key))
            && keys.contains(key));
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
    return keys.wrote(row);
  }

  /**
   * For an undo of changes, the keys that they touched, in order. Only the cursor's keys matter.
   */
  public EntryCursor changedKeys() {
    return keys.keys();
  }

  /** One for each scope that was deleted, the oldest first. None for an undo of changes. */
  public List<Deletion> deletions() {
    return List.copyOf(deletions);
  }

  public BackupContents contents() {
    return contents;
  }

  /** The set, amid the other keys as they were at {@link #revision}. Valid until this is closed. */
  public BackupState state() throws IOException {
    return contents.at(revision()).with(overlay);
  }

  /**
   * Puts the later versions into a stream that ends at {@link #revision}. The result is fit only
   * for a reader of the selected keys. Closing it also closes the stream and this.
   */
  public RevisionStream applyTo(RevisionStream stream) {
    return new OverlaidStream(stream, keys);
  }

  @Override
  public void close() throws IOException {
    keys.close();
  }
}
