package io.lodestone.cli.inspect;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code inspect history}, which shows the findings that a backup agent has stored. */
@Command(
    name = "history",
    mixinStandardHelpOptions = true,
    description = {
      "Shows what a backup agent's scheduled inspections have found, newest first.",
      "Does not contact the cluster. Exits with 3 if a record cannot be read, and"
          + " otherwise with 0, whatever was found."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone inspect history --repository s3://backups/prod",
      "  lodestone inspect history --repository s3://backups/prod --limit 1 --all --output json"
    })
public final class InspectHistoryCommand implements Callable<Ending> {
  @Mixin private final RepositoryOption repository = new RepositoryOption();

  @Mixin private final LineageOption lineage = new LineageOption();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "20",
      converter = Converters.Positive.class,
      description = "how many runs to show; 100 are kept; default: 20")
  private long limit = 20;

  @Option(names = "--all", description = "also show the checks that passed")
  private boolean all;

  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException {
    try (Repository opened = repository.open()) {
      Lineage chosen = lineage.choose(opened);
      List<LodestoneException> unreadable = new ArrayList<>();
      List<InspectionRun> runs =
          new InspectionHistory(opened)
              .newest(chosen, (int) Math.min(limit, Integer.MAX_VALUE), unreadable::add);
      Report report =
          new Report().fact("lineage", chosen).list("runs").list("observations").list("unreadable");
      runs.forEach(run -> add(report, run));
      unreadable.forEach(failure -> report.row("unreadable", "reason", failure.getMessage()));
      output.print(report);
      return Ending.ofCheck(unreadable.isEmpty());
    }
  }

  private void add(Report report, InspectionRun run) {
    report.row(
        "runs",
        "at",
        run.at(),
        "problems",
        run.count(Verdict.PROBLEM),
        "warnings",
        run.count(Verdict.WARNING));
    for (InspectionRun.Entry entry : run.entries()) {
      InspectionFinding finding = entry.finding();
      if (all || finding.verdict() != Verdict.FINE) {
        report.row(
            "observations",
            "at",
            run.at(),
            "inspection",
            entry.inspection(),
            "verdict",
            finding.verdict(),
            "kind",
            finding.kind().label(),
            "subject",
            finding.subject(),
            "seen",
            finding.seen(),
            "hint",
            finding.hint());
      }
    }
  }
}
