package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryPlan;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery will do, for a person to confirm. Immutable.
 *
 * @param elsewhere the members that need a recovery of their own, on their machines
 * @param fileForOthers the snapshot that those machines must be given, if they have no source
 */
public record RecoveryOverview(
    RecoveryPlan plan,
    Origin origin,
    List<MachinePlan> hosts,
    List<String> elsewhere,
    Optional<String> fileForOthers,
    List<Harm> harms)
    implements Plan {
  public RecoveryOverview {
    harms = List.copyOf(harms);
    hosts = List.copyOf(hosts);
    elsewhere = List.copyOf(elsewhere);
  }

  RecoveryOverview withHarms(List<Harm> found) {
    return new RecoveryOverview(plan, origin, hosts, elsewhere, fileForOthers, found);
  }

  @Override
  public List<Target> targets() {
    return origin == Origin.FINISHED ? List.of() : hosts.stream().map(MachinePlan::target).toList();
  }

  boolean recoversStores() {
    return hosts.stream().anyMatch(host -> Platforms.of(host.installation()).usesStoreFormat());
  }
}
