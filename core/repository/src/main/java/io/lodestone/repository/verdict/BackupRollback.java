package io.lodestone.repository.verdict;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.state.SeenEntry;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.NullMarked;

/** Reports that a backup lacks an entry which this machine has seen stored. Immutable. */
@NullMarked
public record BackupRollback(SeenEntry missing) {
  private static final String NEWER_STATE =
      "recover from a copy, or from the bucket's earlier versions";

  public String text() {
    return "the backup was rolled back or has lost its end: this machine saw it store revision "
        + missing.revision()
        + " of lineage "
        + missing.lineage()
        + " as of "
        + missing.at().truncatedTo(ChronoUnit.SECONDS)
        + ", which it no longer has";
  }

  public String hint() {
    return "find out who changed the repository. If etcd runs, its agent backs it up again. If not, "
        + NEWER_STATE
        + ". To use the older state, recover by hand, or accept it on this machine";
  }

  /** The hint for a person who is about to recover from this backup. */
  public String hintForPlan() {
    return "this plan uses what is left. For the newer state, " + NEWER_STATE;
  }

  /** The error for work that would use the backup unattended. */
  public LodestoneException refusal() {
    return new LodestoneException(text(), hint()).remediedBy(RepositoryRemedy.ACCEPT);
  }
}
