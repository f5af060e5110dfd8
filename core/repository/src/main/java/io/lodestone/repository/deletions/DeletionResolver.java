package io.lodestone.repository.deletions;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.Repository;
import io.lodestone.repository.chain.Damage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Finds selected keys as they were before their own deletion, in the current lineage or else in its
 * predecessors. The resolver's warnings say which deletion it took, and what is uncertain.
 *
 * @param spool the folder for temporary files
 */
public record DeletionResolver(Repository repository, LineageResolver resolver, Path spool) {

  /** A search of the log. */
  public interface Search<T> {
    Optional<T> run() throws IOException;
  }

  /** Returns empty if the backup has no deletion of these keys. The caller closes the result. */
  public Optional<StateBeforeDeletion> find(DeletedSelection selection) throws IOException {
    if (selection.deleted().isEmpty()) {
      return Optional.empty();
    }
    try {
      for (Lineage lineage : resolver.ancestry()) {
        Optional<StateBeforeDeletion> found =
            StateBeforeDeletion.find(repository, lineage, selection, spool);
        if (found.isPresent()) {
          announce(found.get());
          return found;
        }
      }
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the log was read");
    }
  }

  private void announce(StateBeforeDeletion state) throws IOException {
    try {
      for (Deletion deletion : state.deletions()) {
        resolver.checkRestorable(repository.source(deletion.lineage()).at(deletion.before()));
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
   * Runs a search for the deletion of selected keys. If it finds none or meets damage, warns that
   * the caller will take the point of the whole cluster, and returns empty.
   */
  public <T> Optional<T> orWholeCluster(Search<T> search) throws IOException {
    String instead = "; looking for the cluster's last mass deletion instead";
    try {
      Optional<T> found = search.run();
      if (found.isEmpty()) {
        resolver.warn("the backup has no deletion of what you have selected" + instead);
      }
      return found;
    } catch (LodestoneException e) {
      resolver.warn(Damage.orRethrow(e).message() + instead);
      return Optional.empty();
    }
  }
}
