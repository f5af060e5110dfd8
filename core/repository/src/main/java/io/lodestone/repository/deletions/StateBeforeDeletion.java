package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.lookup.KeyOverlay;
import io.lodestone.repository.source.Undo;
import io.lodestone.repository.storage.Repository;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The set of keys that an undo brings back, each in its last state before its own deletion or
 * change. Get one from a {@code DeletionResolver}. Spills to disk. Confined to one thread.
 */
public final class StateBeforeDeletion implements Closeable {
  private final DeletionLog log;
  private final DeletedSelection selection;

  /**
   * For a deleted key, the first revision without the value that it gets back. For a changed one,
   * what the change wrote.
   */
  private final SpillingMap members;

  /** The values that differ from those at {@link #revision}. */
  private final KeyOverlay overlay;

  private final List<Part> parts = new ArrayList<>();
  private final List<Deletion> deletions = new ArrayList<>();
  private final List<DeletionScope> present = new ArrayList<>();
  private long revision;

  /** A scope without the keys of earlier ones, and the revisions from which its keys are taken. */
  private static final class Part {
    final DeletionScope scope;

    /** The namespaces and CRDs whose objects belong to the set, from their marks on. */
    final Map<ByteString, Long> marks = new HashMap<>();

    /** Up to here, every change counts. */
    long point;

    /** Up to here, some keys of the set have changed before their own deletion. */
    long end;

    Part(DeletionScope whole, List<Part> earlier) {
      List<Part> others = List.copyOf(earlier);
      this.scope =
          whole.narrowedTo(key -> others.stream().noneMatch(one -> one.scope.contains(key)));
    }

    Optional<Long> markOf(ByteString key) {
      return marks.isEmpty() || !scope.contains(key)
          ? Optional.empty()
          : Stream.concat(scope.head().stream(), scope.storage().owners(key).stream())
              .filter(marks::containsKey)
              .map(marks::get)
              .min(Long::compare);
    }
  }

  private StateBeforeDeletion(DeletionLog log, DeletedSelection selection) {
    this.log = log;
    this.selection = selection;
    this.members = new SpillingMap(log.spool(), Timeline.MEMORY_BYTES);
    this.overlay = new KeyOverlay(log.spool());
  }

  /** Returns empty if the lineage has no deletion of any of the keys. */
  public static Optional<StateBeforeDeletion> find(
      Repository repository, Lineage lineage, DeletedSelection selection, Path spool)
      throws IOException {
    DeletionLog log = DeletionLog.open(repository, lineage, spool);
    StateBeforeDeletion state = new StateBeforeDeletion(log, selection);
    Optional<Undo> changes =
        selection.choice().point().undo().filter(undo -> undo.kind() == Undo.Kind.CHANGE);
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
  private boolean addChanged(Undo undo) throws IOException {
    revision = undo.first() - 1;
    long last = undo.last().orElseThrow();
    for (DeletionScope scope : selection.deleted()) {
      // Across a gap, the log would show the changes of all its revisions as those of one.
      log.index().covering(undo.first()).requireKept(scope.range());
      log.index().covering(last).requireKept(scope.range());
      LogWalk.walk(
          log,
          revision,
          last,
          scope,
          LogWalk.Detail.NONE,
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

  /** Finds the deletion of each scope, and returns whether there is one. */
  private boolean search() throws IOException {
    DeletionFinder finder = new DeletionFinder(log);
    for (DeletionScope scope : selection.deleted()) {
      Part part = new Part(scope, parts);
      Optional<Deletion> found =
          finder.find(part.scope, selection.choice(), event -> addDeleted(part, event));
      if (found.isPresent()) {
        deletions.add(found.get());
        part.point = found.get().before();
        parts.add(part);
      } else if (selection.choice().point().undo().isEmpty()) {
        present.add(scope);
      }
    }
    if (deletions.isEmpty()) {
      return false;
    }
    deletions.sort(Comparator.comparingLong(Deletion::before));
    revision = deletions.get(0).before();
    present.addAll(selection.present());
    for (DeletionScope scope : present) {
      Part part = new Part(scope, parts);
      part.point = Math.min(selection.choice().upTo(), log.index().newestRevision());
      parts.add(part);
    }
    for (Part part : parts) {
      long last = Math.max(part.point, part.end);
      LogWalk.walk(
          log,
          revision,
          last,
          part.scope,
          LogWalk.Detail.NONE,
          (row, key) -> advance(part, row, key));
    }
    return true;
  }

  private void addDeleted(Part part, Timeline.Event deletion) throws IOException {
    members.put(deletion.key(), Longs.encode(deletion.other()));
    part.end = Math.max(part.end, deletion.other() - 1);
    if (part.scope.storage().isOwner(deletion.key())) {
      part.marks.put(deletion.key(), deletion.revision());
    }
  }

  /** Takes a change after the common revision, unless the deletion of its key had begun. */
  private void advance(Part part, RevisionRecord row, ByteString key) throws IOException {
    if (!part.scope.contains(key)) {
      return;
    }
    Optional<Long> begun = members.get(key).map(member -> Longs.decode(member, 1)[0]);
    if (row.tombstone() && row.main() <= part.point) {
      overlay.remove(key);
    } else if (!row.tombstone()
        && row.main() < begun.or(() -> part.markOf(key)).orElse(part.point + 1)) {
      overlay.put(row.keyValue());
    }
  }

  public Lineage lineage() {
    return log.lineage();
  }

  /** The revision before the first deletion. */
  public long revision() {
    return revision;
  }

  /** Whether a key is in the set, or in a scope without a deletion, which has its newest state. */
  public boolean contains(ByteString key) throws IOException {
    return present.stream().anyMatch(scope -> scope.contains(key))
        || (selection.deleted().stream().anyMatch(scope -> scope.contains(key))
            && (members.get(key).isPresent()
                || parts.stream().anyMatch(part -> part.markOf(key).isPresent())));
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
    return log.contents();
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
