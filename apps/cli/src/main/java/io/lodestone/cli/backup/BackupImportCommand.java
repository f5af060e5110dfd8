package io.lodestone.cli.backup;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.option.CompressionOption;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.NoEncryptionOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.restore.archive.ImportReport;
import io.lodestone.restore.archive.ImportReport.Outcome;
import io.lodestone.restore.archive.SnapshotImport;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code backup import}, which writes snapshot files into a repository. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Imports snapshot files into a repository, each as one base, in revision order.",
      "Snapshots may be compressed (gzip, bzip2, zstd), in a zip or tar archive, or encrypted with age. Each cluster"
          + " gets its own lineage.",
      "Run it again to add new ones. Files that contain no snapshot are listed and skipped."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup import /var/lib/rancher/k3s/server/db/snapshots --repository file:/backups/imported",
      "  lodestone backup import s3://talos-backups/prod --age-identity key.txt --keyset keyset.json --repository s3://backups/imported"
    })
@NullMarked
public final class BackupImportCommand implements Callable<Ending> {
  @Spec
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandSpec command;

  @Parameters(
      arity = "1..*",
      paramLabel = "SOURCE",
      converter = Converters.Repository.class,
      description =
          "a snapshot, or a folder of them, on disk or in a bucket; '-' is standard input")
  private List<String> sources = List.of();

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final NoEncryptionOption plain = new NoEncryptionOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();
  @Mixin private final CompressionOption compression = new CompressionOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    SnapshotImport job =
        SnapshotImport.of(sources)
            .withArchives(archives::applyTo)
            .withWriterSettings(compression.applyTo(WriterSettings.DEFAULT))
            .reportingTo(this::announce);
    return Runner.of(command)
        .accepting(repository.consent(plain))
        .run(
            job.into(repository.toWrite(plain)),
            (plan, outcome) ->
                output.print(describe(outcome.result()).shortfalls(outcome.shortfalls())));
  }

  private void announce(ImportReport.Snapshot snapshot) {
    if (snapshot.outcome() == Outcome.IMPORTED) {
      say("imported revision " + snapshot.revision() + " from " + snapshot.name());
    }
  }

  private void say(String line) {
    PrintWriter err = command.commandLine().getErr();
    err.println(KeyText.visible(line));
    err.flush();
  }

  private static Report describe(ImportReport result) {
    Report report =
        new Report()
            .fact("imported", result.count(Outcome.IMPORTED))
            .fact("present", result.count(Outcome.PRESENT))
            .fact("tooOld", result.count(Outcome.TOO_OLD))
            .list("snapshots")
            .list("skipped");
    for (ImportReport.Snapshot snapshot : result.snapshots()) {
      report.row(
          "snapshots",
          "lineage",
          snapshot.lineage(),
          "revision",
          snapshot.revision(),
          "takenAt",
          snapshot.time().at(),
          "timeFrom",
          snapshot.time().basis(),
          "outcome",
          snapshot.outcome(),
          "file",
          snapshot.name());
    }
    for (ImportReport.Skipped skipped : result.skipped()) {
      report.row(
          "skipped",
          "file",
          skipped.name(),
          "reason",
          skipped.failure().map(LodestoneException::getMessage).orElse("no snapshot"));
    }
    return report;
  }
}
