package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import java.util.Optional;

/**
 * Thrown if another writer has taken over the backup log, so that this one can no longer write.
 * Everything that this writer has committed is in the repository. The new writer captures the rest.
 */
public final class FencedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final boolean byRecovery;

  /**
   * @param holder the writer that has taken over; empty if its CLAIM was merged already, and it has
   *     left no note
   */
  public FencedException(Lineage lineage, long seq, Optional<WriterIdentity> holder) {
    super(
        "lineage "
            + lineage
            + " was taken over by "
            + holder.map(WriterIdentity::toString).orElse("another agent")
            + " with entry "
            + seq,
        "stop one of the two agents; two agents must not back up one cluster into one"
            + " repository");
    this.byRecovery = holder.filter(WriterIdentity::belongsToRecovery).isPresent();
  }

  /** Whether a recovery has taken over, which may still be reading this writer's outage journal. */
  public boolean isByRecovery() {
    return byRecovery;
  }
}
