package io.lodestone.console.action;

import io.lodestone.client.QuorumProbe;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import io.lodestone.console.monitor.ReplicaHealth;
import io.lodestone.console.text.Formats;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Makes a running replica or standby a store, as {@code replica promote} does. */
@NullMarked
record PromoteAction(ConfiguredReplica replica) implements Action {
  @Override
  public String title() {
    return "Promote";
  }

  @Override
  public String subject() {
    return replica.endpoint().toString();
  }

  @Override
  public List<Condition> conditions() {
    return List.of(
        new Condition(
            replica
                .health()
                .filter(ReplicaHealth::sameCluster)
                .flatMap(ReplicaHealth::promotion)
                .isPresent(),
            "It is a replica of this cluster, and responds",
            "start it, or choose another"),
        new Condition(
            !replica.cluster().health().hasLeader(),
            "The cluster has no quorum",
            "stop its members first: two clusters that both take writes diverge for good"));
  }

  @Override
  public ActionPlan plan() {
    return ActionPlan.of(
            replica
                .health()
                .flatMap(ReplicaHealth::promotion)
                .map(PromoteAction::loss)
                .orElse("What it would keep is unknown."),
            "It takes writes on the same port, as the only member of a new cluster. This cannot be undone.",
            "Revisions jump by a million, so watches and caches start over. Leases restart with their full TTL.",
            "Afterwards, point your clients and a backup agent at it, and keep the old cluster stopped.")
        .withCommand(replica.command("promote"));
  }

  private static String loss(ReplicaHealth.Promotion promotion) {
    return "It keeps everything up to revision "
        + Formats.number(promotion.keptRevision())
        + promotion.keptUntil().map(at -> ", of " + Formats.time(at)).orElse("")
        + (promotion.lostRevisions() == 0
            ? ". No later write is known, but any that there was is lost."
            : ". At least "
                + Formats.count(promotion.lostRevisions(), "later revision")
                + " will be lost.");
  }

  @Override
  public String run(Consumer<String> progress) throws InterruptedException {
    QuorumProbe source = new QuorumProbe(replica.cluster().config().source());
    ReplicaState state =
        replica.call(control -> control.promote(source, ReplicaControl.DEFAULT_BUMP)).state();
    return "It takes writes now, and has everything up to revision "
        + Formats.number(state.promotionRevision())
        + " of the old cluster.";
  }
}
