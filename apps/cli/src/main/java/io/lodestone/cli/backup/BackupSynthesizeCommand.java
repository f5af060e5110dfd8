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
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.maintenance.SynthesizeBase;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup synthesize}, which makes a new base (a full snapshot) out of the newest
 * one and the changes after it, without asking the source cluster.
 */
@Command(
    name = "synthesize",
    mixinStandardHelpOptions = true,
    description = {
      "Builds a new base from the newest base and the log after it, without contacting"
          + " the cluster.",
      "The result is checked against an independently computed digest. Restores get"
          + " faster, and 'backup",
      "expire' can delete the old base. Exits with 4 while an agent is writing, since"
          + " a repository has only one writer."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup synthesize --repository file:/backups/prod")
public final class BackupSynthesizeCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final CompressionOption compression = new CompressionOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for rows that do not fit in memory; default: the system's temporary directory")
  private Optional<Path> spoolDirectory = Optional.empty();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      Lineage chosen = lineage.choose(opened);
      Path spool = spoolDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
      WriterSettings settings = compression.applyTo(WriterSettings.DEFAULT);
      return Runner.of(command)
          .run(
              new SynthesizeBase(opened, chosen, holder(), settings, spool),
              (plan, outcome) -> print(RepositoryDescriber.describe(opened, chosen), outcome));
    }
  }

  private void print(LineageDescription described, Outcome<Boolean> outcome) {
    Report report =
        new Report().fact("lineage", described.lineage()).fact("made", outcome.result());
    described.bases().stream()
        .reduce((older, newer) -> newer)
        .ifPresent(
            base ->
                report
                    .fact("newestBase", base.revision())
                    .fact("compactRevision", base.compactRevision())
                    .fact("size", new Report.Size(base.storedBytes())));
    output.print(report.shortfalls(outcome.shortfalls()));
  }

  /**
   * Differs from the names of agents on this host: a writer with the same name takes over at once.
   */
  private static WriterIdentity holder() {
    return WriterIdentity.here("synthesize on " + ThisHost.name());
  }
}
