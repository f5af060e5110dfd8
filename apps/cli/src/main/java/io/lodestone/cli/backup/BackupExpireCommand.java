package io.lodestone.cli.backup;

import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.ExpiryPlan;
import io.lodestone.repository.ExpiryReport;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.PredecessorRetention;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RetentionPolicy;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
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
public final class BackupExpireCommand implements Callable<Ending> {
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
  public Ending call() throws IOException {
    try (Repository opened = repository.open()) {
      Lineage current = lineage.choose(opened);
      if (dryRun) {
        Report planned = report(opened.planExpiry(current, keep, Clock.systemUTC().instant()));
        List<ExpiryReport> unused = thinPredecessors(opened, current, planned);
        output.print(planned);
        return Ending.COMPLETE;
      }
      ExpiryReport done = opened.expire(current, keep, Clock.systemUTC());
      Report report = report(done.plan());
      add(
          report,
          Stream.concat(Stream.of(done), thinPredecessors(opened, current, report).stream())
              .toList());
      output.print(report);
      if (report.isTrue("complete")) {
        return Ending.COMPLETE;
      }
      return opened.verdict(done.plan().lineage()).damage().isEmpty()
          ? Ending.FAILED
          : Ending.PROBLEM;
    }
  }

  /** Adds a row for each predecessor, and returns the expiries that were carried out. */
  private List<ExpiryReport> thinPredecessors(Repository opened, Lineage current, Report report)
      throws IOException {
    if (!predecessors) {
      return List.of();
    }
    report.list("predecessors");
    List<ExpiryReport> done = new ArrayList<>();
    PredecessorRetention earlier = opened.predecessors(current);
    for (PredecessorRetention.Predecessor one : earlier.list()) {
      Optional<ExpiryPlan> plan = earlier.plan(one, keep, Clock.systemUTC().instant());
      report.row(
          "predecessors",
          "lineage",
          one.lineage(),
          "objectsToDelete",
          plan.map(ExpiryPlan::objects).orElse(0L),
          "bytesToDelete",
          new Report.Size(plan.map(ExpiryPlan::bytes).orElse(0L)),
          "keptBecause",
          one.keptBecause().orElse(""));
      if (plan.isPresent() && !dryRun) {
        done.add(opened.expire(plan.get()));
      }
    }
    return done;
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

  private static void add(Report report, List<ExpiryReport> done) {
    report.fact("objectsDeleted", done.stream().mapToLong(ExpiryReport::objects).sum());
    report.fact("complete", done.stream().allMatch(one -> one.refused().isEmpty())).list("refused");
    done.stream()
        .flatMap(one -> one.refused().stream())
        .forEach(
            refusal ->
                report.row("refused", "object", refusal.object(), "problem", refusal.message()));
  }
}
