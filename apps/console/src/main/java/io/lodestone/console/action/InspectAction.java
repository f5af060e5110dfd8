package io.lodestone.console.action;

import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.request.Failure;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.inspect.ClusterInspections;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.Lineage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Inspects the cluster now, and keeps the findings with those of the agent. */
record InspectAction(Cluster cluster) implements Action {
  @Override
  public String title() {
    return "Inspect " + cluster.name();
  }

  @Override
  public String subject() {
    return cluster.name();
  }

  @Override
  public List<Condition> conditions() {
    return List.of();
  }

  @Override
  public ActionPlan plan() {
    long inUse = cluster.health().fullest().map(MemberHealth::inUseBytes).orElse(0L);
    return ActionPlan.of(
            "Checks the members' health and alarms. Changes nothing.",
            isRestricted() || inUse > ClusterInspections.MAX_HASH_BYTES
                ? "Does not compare the members' data. That requires the root role, and would block writes for too long above 256 MiB."
                : "Compares the members' hashes. Each member reads "
                    + Formats.bytes((double) inUse)
                    + " and blocks writes while it does, for 1 to 2 seconds per GiB.")
        .withCommand(CommandLines.withCluster(new ShellCommand("lodestone inspect"), cluster));
  }

  @Override
  public String run(JobRunner runner) throws InterruptedException {
    long quota =
        cluster
            .health()
            .fullest()
            .map(MemberHealth::quotaBytes)
            .orElse(cluster.config().quotaBytes());
    ClusterInspections inspections =
        isRestricted()
            ? ClusterInspections.restrictedTo(KeyRange.prefix(cluster.config().rootPrefix()), quota)
            : ClusterInspections.withConsistency(quota, ClusterInspections.MAX_HASH_BYTES);
    InspectionRun run = inspections.run(cluster.config().source(), cluster.clock());
    cluster.inspected(run);
    return "Found "
        + Formats.count(run.count(Verdict.PROBLEM), "problem")
        + " and "
        + Formats.count(run.count(Verdict.WARNING), "warning")
        + "."
        + keep(run);
  }

  /** Whether the console's user may read one prefix only. */
  private boolean isRestricted() {
    return !cluster.config().rootPrefix().isEmpty();
  }

  /**
   * Says so if the repository does not take the findings, which may be read-only for the console.
   */
  private String keep(InspectionRun run) {
    Optional<Lineage> lineage = cluster.backupHealth().flatMap(BackupHealth::lineage);
    try {
      if (lineage.isPresent()) {
        new InspectionHistory(cluster.repository()).add(lineage.get(), run);
      }
      return "";
    } catch (IOException | LodestoneException e) {
      return " The findings could not be saved to the repository: " + Failure.of(e).message();
    }
  }
}
