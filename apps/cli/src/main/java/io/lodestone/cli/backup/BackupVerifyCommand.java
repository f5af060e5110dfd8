package io.lodestone.cli.backup;

import io.lodestone.cli.option.RepositoryOrSnapshotOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code backup verify}, which reads every object of a repository and checks it for
 * damage.
 */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Reads every object in a repository, and checks its hash, its link in the chain"
          + " and the order of its records.",
      "Then recomputes the most recent HashKV recorded from the source, and checks"
          + " that it matches.",
      "Records the result in the repository, and exits with 3 if anything is damaged."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup verify --repository file:/backups/prod")
public final class BackupVerifyCommand implements Callable<Ending> {
  @Mixin private final OutputOption output = new OutputOption();

  @Mixin private final RepositoryOrSnapshotOption repository = new RepositoryOrSnapshotOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open();
        ProgressDisplay progress = ProgressDisplay.of("verified", " MiB", 1 << 20)) {
      VerifyReport verified =
          RepositoryVerifier.verify(opened, (objects, bytes) -> progress.at(bytes));
      Report report =
          new Report().fact("intact", verified.isIntact()).fact("objects", verified.objects());
      report.fact("bytes", new Report.Size(verified.bytes())).fact("records", verified.records());
      report
          .fact("orphans", verified.orphans())
          .fact("sourceHashesFound", verified.sourceHashes())
          .list("damage");
      verified
          .problems()
          .forEach(
              problem ->
                  report.row("damage", "object", problem.object(), "problem", problem.message()));
      output.print(report);
      return Ending.ofCheck(verified.isIntact());
    }
  }
}
