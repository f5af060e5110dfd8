package io.lodestone.restore;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.Repository;
import io.lodestone.repository.deletions.DeletedSelection;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.deletions.DeletionResolver;
import io.lodestone.repository.deletions.DeletionScope;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.restore.keys.KeySelection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a restore of keys takes them from before their deletion. It does if the point is
 * one before a deletion, or if there is no point and the keys are gone. Immutable.
 *
 * @param emptyPrefixes whether a prefix without keys is wanted as it is
 * @param asked the point as a person named it
 * @param choice replaces the deletion that {@code asked} means
 * @param upTo later revisions of the backup do not count
 */
@NullMarked
record DeletedKeys(
    KeySelection selection,
    boolean emptyPrefixes,
    RecoveryTarget asked,
    Optional<DeletionChoice> choice,
    long upTo) {

  boolean mayApply() {
    return choice.isPresent()
        || DeletionChoice.of(asked).isPresent()
        || asked.equals(RecoveryTarget.NEWEST);
  }

  /** Returns empty if the restore takes a point of the whole cluster. */
  Optional<StateBeforeDeletion> find(Repository repository, Optional<String> lineage, Path spool)
      throws IOException {
    LineageResolver resolver = repository.resolver(Clock.systemUTC()).naming(lineage);
    DeletionResolver deletions = new DeletionResolver(repository, resolver, spool);
    if (choice.isPresent()) {
      return Optional.of(
          deletions
              .find(all(choice.get()))
              .orElseThrow(
                  () ->
                      new LodestoneException(
                          "the backup no longer has that deletion",
                          "choose a revision or a time instead")));
    }
    if (DeletionChoice.of(asked).isPresent()) {
      return deletions.orWholeCluster(() -> deletions.find(all(DeletionChoice.of(asked).get())));
    }
    // If nothing is gone, the restore resolves this point again, and gives its warnings.
    Lineage newest =
        repository
            .warningTo(warning -> {})
            .resolver(Clock.systemUTC())
            .naming(lineage)
            .toRestore(RecoveryTarget.NEWEST)
            .lineage();
    BackupContents contents = repository.contents(newest, spool);
    return deletions.find(gone(contents.at(Math.min(upTo, contents.newestRevision()))));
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
      boolean isGone =
          !emptyPrefixes && !prefix.isEmpty() && newest.covers(below) && newest.isEmpty(below);
      (isGone ? gone : present).add(DeletionScope.ofPrefixes(List.of(prefix)));
    }
    return new DeletedSelection(gone, present, DeletionChoice.LAST.upTo(upTo));
  }
}
