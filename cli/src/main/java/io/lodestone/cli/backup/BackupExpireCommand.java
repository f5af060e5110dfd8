package io.lodestone.cli.backup;

import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.repository.ExpiryPlan;
import io.lodestone.repository.ExpiryReport;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RetentionPolicy;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code backup expire}, which deletes the backups that the retention policy no longer
 * needs.
 */
@Command(
    name = "expire",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes old backups according to a retention policy. It can run while the agent writes.",
      "The newest base, everything after it, and marked revisions are always kept.",
      "Old entries are deleted only after the base and log that replace them have been"
          + " verified.",
      "Times are in UTC and counted back from now, or from the end of the log if that is earlier."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup expire --repository file:/backups/prod --dry-run \\",
      "      --keep 'any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year'",
      "  lodestone backup expire --repository file:/backups/prod --keep 'any point for 2 weeks'",
      "  lodestone backup expire --repository file:/backups/prod --keep '7 bases, weekly for a year'"
    })
public final class BackupExpireCommand implements Callable<Integer> {
  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--keep",
      required = true,
      paramLabel = "WORDS",
      description =
          "what to keep, for example 'any point for 48 h, hourly for 7 d, daily for 30 d,"
              + " weekly for a year'; also monthly, and '7 bases' for every point since the"
              + " seventh-newest base. A point is kept if any rule matches it")
  private RetentionPolicy keep = new RetentionPolicy(Duration.ZERO, List.of());

  @Option(names = "--dry-run", description = "print the plan without deleting anything")
  private boolean dryRun;

  @Override
  public Integer call() throws IOException {
    try (Repository opened = repository.open()) {
      if (dryRun) {
        Instant now = Clock.systemUTC().instant();
        output.print(report(opened.planExpiry(lineage.choose(opened), keep, now)));
        return ExitCodes.DONE;
      }
      ExpiryReport done = opened.expire(lineage.choose(opened), keep, Clock.systemUTC());
      Report report = report(done.plan());
      add(report, done);
      output.print(report);
      if (report.isTrue("complete")) {
        return ExitCodes.DONE;
      }
      return opened.verdict(done.plan().lineage()).damage().isEmpty()
          ? ExitCodes.FAILED
          : ExitCodes.DAMAGE;
    }
  }

  private Report report(ExpiryPlan plan) {
    Report report = new Report().fact("lineage", plan.lineage()).fact("dryRun", dryRun);
    report.fact("countedFrom", plan.countedFrom());
    report.fact("objectsToDelete", plan.objects());
    report.fact("bytesToDelete", new Report.Size(plan.bytes()));
    report.list("promised").list("kept").list("expired");
    plan.points()
        .forEach(
            point ->
                report.row(
                    "promised", "at", point.at(), "by", point.promise(), "base", point.baseSeq()));
    plan.kept()
        .forEach(
            run ->
                report.row(
                    "kept",
                    "firstEntry",
                    run.firstSeq(),
                    "lastEntry",
                    run.lastSeq(),
                    "lastRevision",
                    run.lastRevision(),
                    "from",
                    run.from(),
                    "to",
                    run.to()));
    plan.stale()
        .forEach(
            run ->
                report.row(
                    "expired",
                    "firstEntry",
                    run.firstSeq(),
                    "lastEntry",
                    run.lastSeq(),
                    "objects",
                    run.objects(),
                    "size",
                    new Report.Size(run.bytes())));
    return report;
  }

  private static void add(Report report, ExpiryReport done) {
    report.fact("objectsDeleted", done.objects());
    report.fact("complete", done.refused().isEmpty()).list("refused");
    done.refused()
        .forEach(
            refusal ->
                report.row("refused", "object", refusal.object(), "problem", refusal.message()));
  }
}
