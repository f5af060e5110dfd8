package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.mvcc.Engine;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a replica that is being promoted what the backup of its source has beyond it.
 *
 * @param backups empty if the replica was given no repository
 */
@NullMarked
record RestOfBackup(Optional<Repository> backups, long clusterId, ServedEngine serving) {
  private static final Logger LOG = LoggerFactory.getLogger(RestOfBackup.class);

  /** Fails if the repository cannot be read. The replica still follows its source then. */
  void requireReadable() {
    try {
      if (backups.isPresent()) {
        long unused = highestRevision(backups.get(), backups.get().newest(clusterId));
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      throw new LodestoneException(
              "the replica cannot take the rest of the backup: " + e.getMessage(),
              "fix that, or force the promotion at revision " + serving.revision(),
              e)
          .remediedBy(ReplicaRemedy.FORCE_PROMOTION);
    }
  }

  /**
   * The copy no longer follows its source, so the promotion goes on whatever the repository does.
   * Returns the highest revision of all related lineages; 0 if unknown.
   */
  long applyTo(Engine copy) {
    long highest = 0;
    try {
      if (backups.isPresent()) {
        Optional<Lineage> lineage = backups.get().newest(clusterId);
        highest = highestRevision(backups.get(), lineage);
        if (lineage.isPresent()) {
          BackupReplay.drain(backups.get(), lineage.get(), copy, serving);
        }
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("promoting without the rest of the backup");
      serving.lacksRestOfBackup(String.valueOf(e.getMessage()));
    }
    return highest;
  }

  private static long highestRevision(Repository repository, Optional<Lineage> lineage)
      throws IOException {
    return lineage.isEmpty()
        ? 0
        : new RepositorySource(repository, lineage.get()).usedRevisions().highest();
  }
}
