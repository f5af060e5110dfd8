package io.lodestone.repository.maintenance;

import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.storage.Repository;

/** Removes the mark of a revision, so that the retention policy applies to it again. */
public final class UnmarkRevision {
  private UnmarkRevision() {}

  /** Returns the operation, whose result is the revision. */
  public static Operation<Plan, Long> of(Repository repository, Lineage lineage, long revision) {
    return Operation.atomic(
        new Target.Backup(repository.location()),
        () -> {
          new Marks(repository.log(lineage)).remove(revision);
          return revision;
        });
  }
}
