package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Selected keys, each in its last state before its own deletion. That is the state at the revision
 * before the first of them, with later versions of the keys that changed after it. Get one from a
 * {@link DeletionResolver}. Confined to one thread.
 */
public final class StateBeforeDeletion implements AutoCloseable {
  private final BackupContents contents;
  private final KeyOverlay overlay;
  private final List<Deletion> deletions = new ArrayList<>();

  private StateBeforeDeletion(BackupContents contents, Path spool) {
    this.contents = contents;
    this.overlay = new KeyOverlay(spool);
  }

  /** Returns empty if the lineage has no deletion of any of the keys. */
  static Optional<StateBeforeDeletion> find(
      Repository repository, Lineage lineage, DeletedSelection selection, Path spool)
      throws IOException, InterruptedException {
    StateBeforeDeletion state = new StateBeforeDeletion(repository.contents(lineage, spool), spool);
    boolean found = false;
    try {
      found = state.search(new DeletionFinder(repository, lineage, spool), selection);
      return found ? Optional.of(state) : Optional.empty();
    } finally {
      if (!found) {
        state.close();
      }
    }
  }

  private boolean search(DeletionFinder finder, DeletedSelection selection)
      throws IOException, InterruptedException {
    IdentityHashMap<DeletionScope, Long> points = new IdentityHashMap<>();
    List<DeletionScope> done = new ArrayList<>();
    for (DeletionScope scope : selection.deleted()) {
      Optional<Deletion> found = finder.find(without(done, scope), selection.choice(), overlay);
      if (found.isPresent()) {
        deletions.add(found.get());
        points.put(scope, found.get().before());
        done.add(scope);
      }
    }
    if (deletions.isEmpty()) {
      return false;
    }
    deletions.sort(Comparator.comparingLong(Deletion::before));
    for (DeletionScope scope : selection.present()) {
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
    return deletions.get(0).lineage();
  }

  /** The revision before the first deletion. */
  public long revision() {
    return deletions.get(0).before();
  }

  /** One for each scope that was deleted, the oldest first. */
  public List<Deletion> deletions() {
    return List.copyOf(deletions);
  }

  public BackupContents contents() {
    return contents;
  }

  /** The keys, to get and to list. Valid until this is closed. */
  public BackupState state() throws IOException {
    return contents.at(revision()).with(overlay);
  }

  /**
   * Puts the later versions into a stream that ends at {@link #revision}. The result is fit only
   * for a reader of the selected keys. Closing it also closes the stream and this.
   */
  public RevisionStream applyTo(RevisionStream stream) {
    return new OverlaidStream(stream, overlay);
  }

  @Override
  public void close() throws IOException {
    overlay.close();
  }
}
