package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.maintenance.ExpireBackup;
import io.lodestone.repository.retention.ExpiryPlan;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
public final class BackupExpireCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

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

  @Option(
      names = "--predecessors",
      description =
          "also thin the cluster's earlier lineages, from before a restore or migration."
              + " The end of each stays, and all of one that has lost data")
  private boolean predecessors;

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      ExpireBackup expiry =
          new ExpireBackup(opened, lineage.choose(opened), keep, predecessors, Clock.systemUTC());
      return Runner.of(command).dryRun(dryRun).run(expiry, new Display());
    }
  }

  private final class Display implements Presenter<ExpireBackup.Planned, List<ExpiryReport>> {
    @Override
    public void printDryRun(ExpireBackup.Planned plan) {
      output.print(withPredecessors(report(plan.current()), plan));
    }

    @Override
    public void printOutcome(ExpireBackup.Planned plan, Outcome<List<ExpiryReport>> outcome) {
      Report report = withPredecessors(report(outcome.result().get(0).plan()), plan);
      add(report, outcome);
      output.print(report.shortfalls(outcome.shortfalls()));
    }
  }

  private Report withPredecessors(Report report, ExpireBackup.Planned plan) {
    for (ExpireBackup.Earlier one : plan.earlier()) {
      report.row(
          "predecessors",
          "lineage",
          one.predecessor().lineage(),
          "objectsToDelete",
          one.plan().map(ExpiryPlan::objects).orElse(0L),
          "bytesToDelete",
          new Report.Size(one.plan().map(ExpiryPlan::bytes).orElse(0L)),
          "keptBecause",
          one.predecessor().keptBecause().orElse(""));
    }
    return predecessors ? report.list("predecessors") : report;
  }

  private Report report(ExpiryPlan plan) {
    Report report = new Report().fact("lineage", plan.lineage()).flag("dryRun", dryRun);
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

  private static void add(Report report, Outcome<List<ExpiryReport>> outcome) {
    List<ExpiryReport> done = outcome.result();
    report.fact("objectsDeleted", done.stream().mapToLong(ExpiryReport::objects).sum());
    report.fact("complete", outcome.isComplete()).list("refused");
    done.stream()
        .flatMap(one -> one.refused().stream())
        .forEach(
            refusal ->
                report.row("refused", "object", refusal.object(), "problem", refusal.message()));
  }
}
