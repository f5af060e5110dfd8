package io.lodestone.console.action;

import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.drill.DrillReport;
import io.lodestone.restore.drill.RepositoryDrill;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Restores a backup for a test, and keeps the proof in the repository. */
record DrillAction(Cluster cluster, Lineage lineage, Path spoolDirectory) implements Action {
  @Override
  public String title() {
    return "Run a restore drill";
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
            "The backup covers the whole cluster",
            "use Verify for a backup of one prefix"));
  }

  @Override
  public ActionPlan plan() throws IOException {
    RestorePlan plan = new RepositorySource(cluster.repository(), lineage).plan();
    OptionalDouble seconds = RepositorySource.restoreSeconds(cluster.repository(), lineage);
    return ActionPlan.of(
            "Restores the newest point twice, as a Lodestone store and as an etcd data directory, then compares them with each other and with the cluster's recorded hash.",
            "Reads about "
                + Formats.bytes((double) plan.bytes())
                + " from the repository"
                + (seconds.isPresent()
                    ? ", in about " + Formats.seconds(Math.max(1, seconds.getAsDouble())) + "."
                    : "."),
            "Needs twice the database size in the console's spool directory. Puts no load on the cluster.")
        .withCommand(CommandLines.onRepository("restore drill", cluster, lineage));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    StringBuilder warnings = new StringBuilder();
    RepositoryDrill drill =
        new RepositoryDrill(
                cluster.repository(),
                spoolDirectory,
                Optional.empty(),
                rows -> runner.progress(Formats.count(rows, "row") + " restored"))
            .withEtcd(cluster.backupConfig().etcdBinary())
            .warningIfReadOnly(warning -> warnings.append(' ').append(Formats.sentence(warning)));
    DrillReport report =
        runner.run(drill.of(new RepositorySource(cluster.repository(), lineage))).report();
    String revision = "revision " + Formats.number(report.transfer().revision());
    if (!report.proved()) {
      return "The drill did not pass at " + revision + ".";
    }
    return "The drill passed at "
        + revision
        + report.etcdVersion().map(version -> " with stock etcd " + version).orElse("")
        + (report.agreesWithSource()
            ? ", and the data matches the cluster's own hash."
            : ". The backup has no hash of the cluster to compare with.")
        + warnings;
  }
}
