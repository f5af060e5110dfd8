package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.CompressionOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.maintenance.CompactBackup;
import io.lodestone.repository.retention.CompactionReport;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup compact}, which merges the entries of a backup log, so that the
 * repository has fewer objects.
 */
@Command(
    name = "compact",
    mixinStandardHelpOptions = true,
    description = {
      "Merges older log entries into larger ones that cover 30 s, 5 min and 1 h.",
      "Every point in time stays restorable. Safe to run while the agent writes and"
          + " others read."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup compact --repository file:/backups/prod   # from cron")
public final class BackupCompactCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final CompressionOption compression = new CompressionOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      Lineage chosen = lineage.choose(opened);
      WriterSettings settings = compression.applyTo(WriterSettings.DEFAULT);
      return Runner.of(command)
          .run(
              new CompactBackup(opened, chosen, settings),
              (plan, outcome) -> print(chosen, outcome));
    }
  }

  private void print(Lineage chosen, Outcome<CompactionReport> outcome) {
    CompactionReport done = outcome.result();
    output.print(
        new Report()
            .fact("lineage", chosen)
            .fact("entriesMerged", done.merged())
            .fact("entriesWritten", done.written())
            .fact("objectsDeleted", done.deleted())
            .shortfalls(outcome.shortfalls()));
  }
}
