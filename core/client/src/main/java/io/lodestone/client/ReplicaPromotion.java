package io.lodestone.client;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.client.ReplicaControl.Promotion;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Makes a running replica or standby a store, on the same ports.
 *
 * @param source the old cluster, which must have no quorum; empty if it has no members to ask
 * @param bump how many revisions to skip
 * @param force whether to go on without asking the source, and without the rest of the backup
 */
@NullMarked
public record ReplicaPromotion(
    ReplicaControl replica, Optional<QuorumProbe> source, long bump, boolean force)
    implements Operation<Plan, Promotion> {
  @Override
  public Plan plan() {
    return new Plan.Simple(replica.target());
  }

  @Override
  public Promotion act(Plan plan, Consent consent) throws InterruptedException {
    if (force) {
      return replica.forcePromotion(bump);
    }
    return source.isPresent()
        ? replica.promote(source.get(), bump)
        : replica.promoteWithoutProbe(bump);
  }

  @Override
  public List<Shortfall> prove(Plan plan, Promotion promotion) {
    return promotion.state().fault().filter(any -> !force).stream()
        .map(
            fault ->
                new Shortfall(
                    "the replica takes writes, but " + fault,
                    "compare it with the backup, and restore the keys that it lacks"))
        .toList();
  }
}
