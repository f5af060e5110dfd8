package io.lodestone.console.action;

import io.lodestone.api.KeyText;
import io.lodestone.client.QuorumProbe;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaPromotion;
import io.lodestone.console.monitor.ReplicaHealth;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Makes a running replica or standby a store, as {@code replica promote} does. */
@NullMarked
record PromoteAction(ConfiguredReplica replica, boolean dropLeasedKeys) implements Action {
  private static final Duration HOLDER_CHECK = Duration.ofSeconds(10);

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
  public ActionPlan plan() throws InterruptedException {
    Optional<HolderChanges> changes = holderChanges();
    ShellCommand command = replica.command("promote");
    return ActionPlan.of(
            replica
                .health()
                .flatMap(ReplicaHealth::promotion)
                .map(PromoteAction::loss)
                .orElse("What it would keep is unknown."),
            "It takes writes on the same port, as the only member of a new cluster. This cannot be undone.",
            "Revisions jump by a million, so watches and caches start over.",
            dropLeasedKeys
                ? "All leases and their keys are deleted, so clients register and campaign again."
                : "Leases restart with their full TTL." + holders(changes),
            "Afterwards, point your clients and a backup agent at it, and keep the old cluster stopped.")
        .withItems(
            changes.orElse(HolderChanges.NONE).listed().stream().map(this::item).toList(),
            changes.orElse(HolderChanges.NONE).count())
        .withCommand(dropLeasedKeys ? command.words("--drop-leased-keys") : command);
  }

  private Optional<HolderChanges> holderChanges() throws InterruptedException {
    boolean paused =
        replica
            .health()
            .flatMap(ReplicaHealth::standby)
            .filter(ReplicaHealth.Standby::paused)
            .isPresent();
    return paused
        ? replica.call(control -> control.holderChanges(HOLDER_CHECK))
        : Optional.of(HolderChanges.NONE);
  }

  private static String holders(Optional<HolderChanges> changes) {
    if (changes.isEmpty()) {
      return " The later backup was not read in time. The promotion reads it, and ends the leases"
          + " whose keys changed their holder; if it cannot, "
          + HolderChanges.EFFECT_IF_UNKNOWN
          + ".";
    }
    return changes.get().count() == 0 ? "" : explain(changes.get());
  }

  private static String explain(HolderChanges changes) {
    return " But " + changes.describe() + ": " + HolderChanges.EFFECT + ".";
  }

  private ActionPlan.Item item(HolderChanges.Change change) {
    return new ActionPlan.Item(
        dropLeasedKeys ? "deleted" : "changed",
        KeyText.of(change.key()),
        change.kind().label() + " after this point");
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
  public String run(JobRunner runner) throws IOException, InterruptedException {
    QuorumProbe source = new QuorumProbe(replica.cluster().config().source());
    ReplicaControl.Promotion promotion =
        replica.run(
            runner,
            control ->
                new ReplicaPromotion(
                    dropLeasedKeys ? control.withoutLeasedKeys() : control,
                    Optional.of(source),
                    ReplicaControl.DEFAULT_BUMP,
                    /* force= */ false));
    return "It takes writes now, and has everything up to revision "
        + Formats.number(promotion.state().promotionRevision())
        + " of the old cluster."
        + promotion
            .holderChanges()
            .filter(changes -> changes.count() > 0)
            .map(PromoteAction::explain)
            .orElse("");
  }
}
