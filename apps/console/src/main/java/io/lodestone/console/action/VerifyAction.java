package io.lodestone.console.action;

import io.lodestone.api.LodestoneException;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import java.io.IOException;
import java.util.List;

/** Reads and checks every object of a backup. */
record VerifyAction(Cluster cluster, Lineage lineage) implements Action {
  @Override
  public String title() {
    return "Verify the backup";
  }

  @Override
  public String subject() {
    return lineage.toString();
  }

  @Override
  public List<Condition> conditions() {
    return List.of();
  }

  @Override
  public ActionPlan plan() throws IOException {
    RepositoryDescription.LineageDescription backup =
        RepositoryDescriber.describe(cluster.repository(), lineage);
    return ActionPlan.of(
            "Reads "
                + Formats.count(backup.objects(), "object")
                + " ("
                + Formats.bytes((double) backup.storedBytes())
                + ") from the repository and checks their hashes and the hash chain.",
            "Records the result in the repository. Puts no load on the cluster.")
        .withCommand(CommandLines.onRepository("backup verify", cluster));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    VerifyReport report =
        RepositoryVerifier.verify(
            cluster.repository(),
            lineage,
            (objects, bytes) -> runner.progress(read(objects, bytes) + " read"));
    if (!report.isIntact()) {
      Damage first = report.problems().get(0);
      throw new LodestoneException(
          "found damage in "
              + Formats.count(report.problems().size(), "place")
              + ", first in "
              + first.object()
              + ": "
              + first.message(),
          "'lodestone backup verify' lists them all; take a new base so that later points can be restored");
    }
    return "The backup is intact: checked " + read(report.objects(), report.bytes()) + ".";
  }

  private static String read(long objects, long bytes) {
    return Formats.count(objects, "object") + " (" + Formats.bytes((double) bytes) + ")";
  }
}
