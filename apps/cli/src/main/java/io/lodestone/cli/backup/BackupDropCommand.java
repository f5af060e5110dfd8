package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.maintenance.DropLineage;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code backup drop}, which deletes a history that has ended. */
@Command(
    name = "drop",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes an entire lineage that is no longer being written. Retention never does" + " this.",
      "Shows what would be deleted, and asks first. A lineage with marked revisions is refused."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone backup drop --repository file:/backups/prod --lineage cdf818194e3a8c32-1 --yes")
public final class BackupDropCommand implements Callable<Ending> {

  @Spec private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--lineage",
      required = true,
      paramLabel = "ID",
      description = "the lineage to delete, as shown by 'backup list'")
  private String lineage = "";

  @Option(names = "--yes", description = "do not ask; the deletion cannot be undone")
  private boolean confirmed;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    try (Repository opened = repository.open()) {
      Lineage chosen = new LineageResolver(opened, clock).naming(Optional.of(lineage)).current();
      return Runner.of(command)
          .confirmed(confirmed)
          .run(
              new DropLineage(opened, chosen, Program.of(command).seenEntries(), clock),
              new Display());
    }
  }

  private final class Display implements Presenter<DropLineage.Planned, Long> {
    @Override
    public void showPlan(DropLineage.Planned plan) {
      if (!confirmed) {
        output.print(describe(plan.contents()).fact("dropped", false));
      }
    }

    @Override
    public void printOutcome(DropLineage.Planned plan, Outcome<Long> outcome) {
      output.print(
          describe(plan.contents())
              .fact("objectsDeleted", outcome.result())
              .fact("dropped", outcome.isComplete())
              .shortfalls(outcome.shortfalls()));
    }
  }

  private static Report describe(LineageDescription dropped) {
    Report report = new Report().fact("lineage", dropped.lineage()).list("restorable");
    report.fact("objects", dropped.objects()).fact("size", new Report.Size(dropped.storedBytes()));
    dropped.ranges().forEach(range -> BackupDescribeCommand.addRestorable(report, range));
    return report;
  }
}
