package io.lodestone.console.action;

import io.lodestone.api.Consent;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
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
import io.lodestone.repository.chain.Lineage;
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
  public String run(JobRunner runner) throws IOException, InterruptedException {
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
    Optional<Failure> unused = runner.run(new Keeping(cluster, run));
    return "Found "
        + Formats.count(run.count(Verdict.PROBLEM), "problem")
        + " and "
        + Formats.count(run.count(Verdict.WARNING), "warning")
        + ".";
  }

  /** Whether the console's user may read one prefix only. */
  private boolean isRestricted() {
    return !cluster.config().rootPrefix().isEmpty();
  }

  /** Adds findings to the repository, which may be read-only for the console. */
  private record Keeping(Cluster cluster, InspectionRun findings)
      implements Operation<Plan, Optional<Failure>> {
    @Override
    public Plan plan() {
      return new Plan.Simple(
          cluster.config().backup().stream()
              .<Target>map(
                  backup ->
                      new Target.Backup(RedactedAddresses.text(backup.repository().address())))
              .toList(),
          List.of());
    }

    @Override
    public Optional<Failure> act(Plan plan, Consent consent) {
      Optional<Lineage> lineage = cluster.backupHealth().flatMap(BackupHealth::lineage);
      try {
        if (lineage.isPresent()) {
          new InspectionHistory(cluster.repository()).add(lineage.get(), findings);
        }
        return Optional.empty();
      } catch (IOException | LodestoneException e) {
        return Optional.of(Failure.of(e));
      }
    }

    @Override
    public List<Shortfall> prove(Plan plan, Optional<Failure> failure) {
      return failure.stream()
          .map(
              cause ->
                  new Shortfall(
                      "the findings could not be saved to the repository: " + cause.message(),
                      cause.hint()))
          .toList();
    }
  }
}
