package io.lodestone.cli.backup;

import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.RepositoryOrSnapshotOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup list}, which lists the clusters whose backups a repository holds, and
 * the bases (full snapshots) of each.
 */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = "Lists the lineages in a repository, and the bases of each.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup list --repository file:/backups/prod --output json")
public final class BackupListCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Mixin private final OutputOption output = new OutputOption();

  @Mixin private final RepositoryOrSnapshotOption repository = new RepositoryOrSnapshotOption();

  @Override
  public Ending call() throws IOException {
    try (Repository opened = repository.open()) {
      RepositoryDescription description = RepositoryDescriber.describe(opened);
      Report report = new Report().fact("repository", description.location()).list("bases");
      for (LineageDescription lineage : description.lineages()) {
        String cluster =
            new OwnerRecords(opened.origins()).read(lineage.lineage()).name().orElse("");
        lineage.bases().forEach(base -> add(report, lineage, cluster, base));
        BackupVerdict.read(opened, lineage.lineage())
            .findings()
            .forEach(
                found ->
                    RepositoryOption.warningsOf(command)
                        .accept("lineage " + lineage.lineage() + ": " + found.text()));
      }
      output.print(report);
      return Ending.COMPLETE;
    }
  }

  private static void add(
      Report report, LineageDescription lineage, String cluster, BaseDescription base) {
    report.row(
        "bases",
        "lineage",
        lineage.lineage(),
        "revision",
        base.revision(),
        "compactRevision",
        base.compactRevision(),
        "capturedAt",
        base.capturedAt(),
        "reason",
        base.reason(),
        "etcd",
        base.origin().serverVersion(),
        "size",
        new Report.Size(base.storedBytes()),
        "cluster",
        cluster);
  }
}
