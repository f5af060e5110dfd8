package io.lodestone.repository.resolve;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import io.lodestone.repository.deletions.DeletedSelection;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionFinder;
import io.lodestone.repository.deletions.DeletionLog;
import io.lodestone.repository.deletions.ObjectStorage;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.source.Undo;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds selected keys as they were before their own deletion, in the current lineage or else in its
 * predecessors. The resolver's warnings say which deletion it took, and what is uncertain.
 *
 * @param spool the folder for temporary files
 */
public record DeletionResolver(Repository repository, LineageResolver resolver, Path spool) {

  private static final int MOST_RIVALS = 8;

  /**
   * Returns empty if the backup has no deletion of these keys; fails instead if its revisions are
   * named. The caller closes the result.
   *
   * @throws AmbiguousDeletionException if several deletions may be meant
   */
  public Optional<StateBeforeDeletion> find(DeletedSelection selection) throws IOException {
    if (selection.deleted().isEmpty()) {
      return Optional.empty();
    }
    Optional<Undo> undo = selection.choice().point().undo();
    List<Lineage> lineages =
        undo.isPresent()
            ? List.of(resolver.toRead(RecoveryTarget.of(undo.get())).lineage())
            : resolver.ancestry();
    for (Lineage lineage : lineages) {
      Optional<StateBeforeDeletion> found =
          StateBeforeDeletion.find(repository, lineage, selection, spool);
      if (found.isPresent()) {
        announce(found.get());
        return found;
      }
    }
    if (undo.isPresent()) {
      throw new LodestoneException(
          "'" + undo.get() + "' means none of the selected keys in lineage " + lineages.get(0),
          "check the revisions and the lineage; the history of a key shows when it changed");
    }
    return Optional.empty();
  }

  /**
   * Fails if a prefix has recently lost about as many keys in the backup as the cluster lacks of
   * the backup's newest state. A person who names no point may then mean either.
   */
  public void requireNewestIsMeant(ByteString prefix, long lacking) throws IOException {
    Lineage lineage = resolver.current();
    String newest = Long.toString(new BackupContents(repository, lineage, spool).newestRevision());
    String text =
        "the backup's newest state, with " + Quantities.count(lacking, "key") + " to write";
    List<Candidate> candidates = new ArrayList<>(List.of(new Candidate(lineage, newest, text)));
    for (Deletion deletion :
        new DeletionFinder(repository, lineage, spool)
            .recent(prefix, ObjectStorage.DEFAULT, DeletionLog.FIRST_WINDOW, MOST_RIVALS)) {
      if (2 * deletion.keys() >= lacking) {
        candidates.add(deletion.toCandidate(""));
      }
    }
    if (candidates.size() > 1) {
      throw new AmbiguousDeletionException(
          "the cluster differs from the backup's newest state, which has itself lost keys below "
              + KeyText.of(prefix),
          candidates);
    }
  }

  private void announce(StateBeforeDeletion state) throws IOException {
    try {
      if (state.deletions().isEmpty()) {
        resolver.checkRestorable(
            new RepositorySource(repository, state.lineage()).at(state.revision()));
      }
      for (Deletion deletion : state.deletions()) {
        resolver.checkRestorable(
            new RepositorySource(repository, deletion.lineage()).at(deletion.before()));
        resolver.warn(
            "using revision "
                + deletion.before()
                + ", before the deletion of "
                + deletion.subject()
                + ", "
                + deletion.when(Instant.now()));
        deletion.doubts().forEach(resolver::warn);
      }
    } catch (IOException | RuntimeException e) {
      state.close();
      throw e;
    }
  }

  /**
   * Returns what a search has found. If it is nothing, warns that the caller will take the point of
   * the whole cluster.
   */
  public <T> Optional<T> orWholeCluster(Optional<T> found) {
    if (found.isEmpty()) {
      resolver.warn(
          "the backup has no deletion of what you have selected; looking for the cluster's last mass deletion instead");
    }
    return found;
  }
}
