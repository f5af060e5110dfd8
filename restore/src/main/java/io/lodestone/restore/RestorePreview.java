package io.lodestone.restore;

import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.verdict.BackupVerdict;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a restore would read.
 *
 * @param revision the revision that would be restored, before any bump
 * @param backup present if the source is a repository
 */
@NullMarked
public record RestorePreview(long revision, Optional<Backup> backup) {
  /**
   * What a repository knows about the point.
   *
   * @param intact false if the point needs a damaged object; a restore then looks for another way
   * @param lastProof the last drill that succeeded
   */
  public record Backup(
      RestorePlan reads, boolean intact, BackupVerdict verdict, Optional<DrillProof> lastProof) {}
}
