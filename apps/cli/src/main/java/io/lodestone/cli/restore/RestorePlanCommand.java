package io.lodestone.cli.restore;

import io.lodestone.cli.option.RepositoryPointOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestorePreview;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Implements {@code restore plan}, which shows what a restore from a repository will read, and how
 * long it may take.
 */
@Command(
    name = "plan",
    mixinStandardHelpOptions = true,
    description = {
      "Shows what a restore will read, and how long that may take.",
      "Lists the base, the changes after it, and the number and size of objects. The"
          + " estimate is based on the last drill.",
      "For an earlier point, it also reads the backup to list the leased keys whose holder changed since."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone restore plan --repository s3://backups/prod --at 2026-11-01T12:00:00Z --output json")
public final class RestorePlanCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Mixin private final RepositoryPointOptions point = new RepositoryPointOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (RestoreDisplay display = new RestoreDisplay(command)) {
      Restore restore = point.toRestore().reportingTo(display);
      RestorePreview.Backup backup = restore.plan().backup().orElseThrow();
      if (!backup.intact()) {
        display.warning(
            "this point depends on a damaged object; a restore will try to work around it,"
                + " and may fail. The backup "
                + backup.verdict().summary());
      }
      Report report = report(backup.reads(), backup.lastProof()).fact("intact", backup.intact());
      restore
          .holderChanges()
          .ifPresent(
              changes -> {
                LeaseHolderReport.addTo(report, changes);
                LeaseHolderReport.warn(changes, command.commandLine().getErr());
              });
      output.print(report);
      return Ending.COMPLETE;
    }
  }

  private static Report report(RestorePlan plan, Optional<DrillProof> proof) {
    Report report =
        new Report()
            .fact("lineage", plan.lineage())
            .fact("revision", plan.revision())
            .fact("baseRevision", plan.baseRevision())
            .fact("baseOf", plan.baseAt())
            .fact("entries", plan.lastSeq() - plan.baseSeq() + 1)
            .fact("objects", plan.objects())
            .fact("bytes", new Report.Size(plan.bytes()));
    proof.ifPresent(
        known -> {
          known
              .secondsFor(plan.bytes())
              .ifPresent(seconds -> report.fact("estimatedSeconds", seconds));
          report
              .fact("lastProvedRevision", known.revision())
              .fact("lastProvedAt", known.provedAt());
        });
    return report;
  }
}
