package io.lodestone.restore;

import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.source.RecoveryTarget;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a {@link KeysOperation} would write. It has no harms: a key is overwritten or deleted only
 * if the rules ask for that, or if its change is the one to undo. Immutable.
 *
 * @param expected the result if the cluster does not change meanwhile
 * @param lineage present if the source is a repository
 * @param deletions those that are undone
 * @param point the point that gives the same keys later, as far as one point can
 */
@NullMarked
public record KeysPlan(
    Target.Cluster cluster,
    PartialRestoreResult expected,
    Optional<Lineage> lineage,
    List<Deletion> deletions,
    RecoveryTarget point)
    implements Plan {
  public KeysPlan {
    deletions = List.copyOf(deletions);
  }

  @Override
  public List<Target> targets() {
    return List.of(cluster);
  }
}
