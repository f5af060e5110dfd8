package io.lodestone.console.action;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.inspect.space.Reclaim;
import io.lodestone.inspect.space.ReclaimPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes a full cluster back to accepting writes: compacts at a revision, defragments one member
 * after another, and disarms NOSPACE. May be run again after a failure.
 */
record FreeSpaceAction(Cluster cluster, long revision) implements Action {

  @Override
  public String title() {
    return "Free space";
  }

  @Override
  public String subject() {
    return "revision " + revision;
  }

  @Override
  public Map<String, String> chosenParameters() {
    return Map.of("revision", Long.toString(revision));
  }

  @Override
  public List<Condition> conditions() {
    List<Condition> conditions = new ArrayList<>(new CompactAction(cluster, revision).conditions());
    conditions.add(
        new Condition(
            cluster.health().members().stream()
                .allMatch(member -> member.answers() && member.state() != MemberState.RESTRICTED),
            "Every member reports its status",
            "start the members that are down, list every member as an endpoint, and connect as a user with the root role"));
    conditions.add(
        new Condition(
            !cluster.health().alarms().contains(AlarmType.CORRUPT.name()),
            "There is no CORRUPT alarm",
            "etcd refuses to compact while that alarm is active"));
    return conditions;
  }

  private Reclaim reclaim() throws IOException {
    Reclaim reclaim = Reclaim.of(cluster.config().source()).compactingAt(revision);
    if (!hasBackup()) {
      return reclaim;
    }
    Optional<ByteString> prefix = cluster.backupConfig().prefix();
    return prefix.isPresent()
        ? reclaim.backedUpIn(cluster.repository(), prefix.get())
        : reclaim.backedUpIn(cluster.repository());
  }

  private boolean hasBackup() {
    return cluster.backupHealth().isPresent() && !cluster.hasOnlySnapshot();
  }

  @Override
  public ActionPlan plan() throws IOException, InterruptedException {
    List<String> effects;
    try {
      ReclaimPlan plan = reclaim().plan();
      effects = Stream.concat(plan.steps().stream(), plan.warnings().stream()).toList();
    } catch (LodestoneException e) {
      // The page shows this beside the conditions that do not hold.
      effects = List.of("Cannot make a plan: " + e.getMessage() + ".");
    }
    ShellCommand command =
        hasBackup() && cluster.backupConfig().prefix().isEmpty()
            ? CommandLines.onRepository("reclaim", cluster)
            : new ShellCommand("lodestone reclaim");
    return ActionPlan.of(effects.toArray(String[]::new))
        .withCommand(CommandLines.withCluster(command.option("--revision", revision), cluster));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    return runner.run(reclaim().reportingTo(runner::progress)).summary();
  }
}
