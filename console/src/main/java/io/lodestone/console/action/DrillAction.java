package io.lodestone.console.action;

import io.lodestone.api.LodestoneException;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.RestorePlan;
import io.lodestone.restore.drill.DrillReport;
import io.lodestone.restore.drill.RepositoryDrill;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;

/** Restores a backup for a test, and keeps the proof in the repository. */
record DrillAction(Cluster cluster, Lineage lineage, Path spoolDirectory) implements Action {
  @Override
  public String title() {
    return "Prove a restore";
  }

  @Override
  public String subject() {
    return lineage.toString();
  }

  @Override
  public List<Condition> conditions() {
    return List.of(
        new Condition(
            cluster.backupConfig().prefix().isEmpty(),
            "The backup is of the whole cluster",
            "a backup of one prefix can only be verified"));
  }

  @Override
  public ActionPlan plan() throws IOException {
    RestorePlan plan = cluster.repository().source(lineage).plan();
    OptionalDouble seconds = cluster.repository().restoreSeconds(lineage);
    return ActionPlan.of(
            "Restores the newest point twice, as a store and as a data directory of etcd, and compares both with each other and with the hash that the cluster had.",
            "Reads about "
                + Formats.bytes((double) plan.bytes())
                + " from the repository"
                + (seconds.isPresent()
                    ? ", in about " + Formats.seconds(Math.max(1, seconds.getAsDouble())) + "."
                    : "."),
            "Needs room for the database twice in the console's spool directory. The cluster is not asked.")
        .withCommand(CommandLines.onRepository("restore drill", cluster, lineage));
  }

  @Override
  public String run(Consumer<String> progress) throws IOException, InterruptedException {
    DrillReport report =
        new RepositoryDrill(
                cluster.repository(),
                spoolDirectory,
                Optional.empty(),
                rows -> progress.accept(Formats.count(rows, "row") + " restored"))
            .run(lineage)
            .report();
    String revision = "revision " + Formats.number(report.transfer().revision());
    if (!report.proved()) {
      throw new LodestoneException(
          "what was restored at " + revision + " is not what was backed up",
          "take a new base; 'lodestone restore drill' tells what differs");
    }
    return "Proved at "
        + revision
        + (report.agreesWithSource()
            ? ", with the cluster's own hash."
            : ". The backup has no hash of the cluster to compare with.");
  }
}
