package io.lodestone.restore;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.deletions.DeletedSelection;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.deletions.DeletionScope;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.repository.lineage.LaterLineages;
import io.lodestone.repository.resolve.DeletionResolver;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.keys.KeySelection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a restore of keys undoes a deletion, and finds its set. It does if the point is
 * one before a deletion, or if there is no point and keys are gone. Used once.
 */
@NullMarked
final class DeletedKeys {
  private final KeySelection selection;
  private final Optional<List<KeyRange>> only;
  private final boolean emptyPrefixes;
  private final RecoveryTarget asked;

  private final long upTo;
  private final List<ByteString> partlyPresent = new ArrayList<>();
  private Map<ByteString, Long> newestWrites = Map.of();
  private Optional<StateBeforeDeletion> found = Optional.empty();

  /**
   * @param only what has to be read of the source; empty for everything
   * @param emptyPrefixes whether a prefix that lacks keys is wanted as it is
   * @param asked the point as a person named it
   * @param upTo later revisions of the backup do not count
   */
  DeletedKeys(
      KeySelection selection,
      Optional<List<KeyRange>> only,
      boolean emptyPrefixes,
      RecoveryTarget asked,
      long upTo) {
    this.selection = selection;
    this.only = only;
    this.emptyPrefixes = emptyPrefixes;
    this.asked = asked;
    this.upTo = upTo;
  }

  /**
   * Returns a search that also undoes the deletion of a part of a prefix.
   *
   * @param writes for each of {@link #partlyPresent}, how many keys the newest state would write
   */
  DeletedKeys knowing(Map<ByteString, Long> writes) {
    DeletedKeys again = new DeletedKeys(selection, only, emptyPrefixes, asked, upTo);
    again.newestWrites = Map.copyOf(writes);
    return again;
  }

  /** Returns empty if the restore takes a point of the whole cluster. */
  Optional<OpenedSource> open(Restore restore, Path spool) throws IOException {
    return mayApply()
        ? restore.source().openBeforeDeletion(this, restore.listener(), spool)
        : Optional.empty();
  }

  Optional<List<KeyRange>> only() {
    return only;
  }

  /** The set that was opened. It is closed with its source. */
  Optional<StateBeforeDeletion> found() {
    return found;
  }

  /** Without a point, the prefixes that the search has taken from the newest state. */
  List<ByteString> partlyPresent() {
    return partlyPresent;
  }

  boolean mayApply() {
    return DeletionChoice.of(asked).isPresent() || asked.equals(RecoveryTarget.NEWEST);
  }

  Optional<StateBeforeDeletion> find(Repository repository, Optional<String> lineage, Path spool)
      throws IOException {
    found = search(repository, lineage, spool);
    return found;
  }

  private Optional<StateBeforeDeletion> search(
      Repository repository, Optional<String> lineage, Path spool) throws IOException {
    LineageResolver resolver = new LineageResolver(repository, Clock.systemUTC()).naming(lineage);
    DeletionResolver deletions = new DeletionResolver(repository, resolver, spool);
    if (DeletionChoice.of(asked).isPresent()) {
      return deletions.orWholeCluster(deletions.find(all(DeletionChoice.of(asked).get())));
    }
    for (Map.Entry<ByteString, Long> writes : newestWrites.entrySet()) {
      if (writes.getValue() > 0) {
        deletions.requireNewestIsMeant(writes.getKey(), writes.getValue());
      }
    }
    if (!newestWrites.isEmpty() && !newestWrites.containsValue(0L)) {
      return Optional.empty();
    }
    // If nothing is gone, the restore resolves this point again, and gives its warnings.
    Lineage newest =
        new LineageResolver(repository.warningTo(warning -> {}), Clock.systemUTC())
            .naming(lineage)
            .toRestore(RecoveryTarget.NEWEST)
            .lineage();
    BackupContents contents = new BackupContents(repository, newest, spool);
    DeletedSelection gone = gone(contents.at(Math.min(upTo, contents.newestRevision())));
    if (LaterLineages.exist(repository, newest)) {
      partlyPresent.clear(); // The cluster has gone on elsewhere, and wants this lineage's end.
    }
    return deletions.find(gone);
  }

  private DeletedSelection all(DeletionChoice chosen) {
    return DeletedSelection.of(selection.keys(), selection.prefixes(), chosen.upTo(upTo));
  }

  private DeletedSelection gone(BackupState newest) throws IOException {
    List<DeletionScope> gone = new ArrayList<>();
    List<DeletionScope> present = new ArrayList<>();
    for (ByteString key : selection.keys()) {
      boolean isGone = newest.covers(KeyRange.single(key)) && !newest.has(key);
      (isGone ? gone : present).add(DeletionScope.ofKey(key));
    }
    for (ByteString prefix : selection.prefixes()) {
      KeyRange below = KeyRange.prefix(prefix);
      boolean mayBeGone = !emptyPrefixes && newest.covers(below);
      boolean isGone =
          mayBeGone
              && (newestWrites.getOrDefault(prefix, 1L) == 0
                  || (!prefix.isEmpty() && newest.isEmpty(below)));
      if (mayBeGone && !isGone) {
        partlyPresent.add(prefix);
      }
      (isGone ? gone : present).add(DeletionScope.ofPrefixes(List.of(prefix)));
    }
    return new DeletedSelection(gone, present, DeletionChoice.UNNAMED.upTo(upTo));
  }
}
