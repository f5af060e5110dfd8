package io.lodestone.cli.restore;

import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryAsOfOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Runner;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.salvage.SnapshotSalvage;
import io.lodestone.settings.FilePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code restore salvage}, which saves what is left in files that etcd cannot open. */
@NullMarked
@Command(
    name = "salvage",
    mixinStandardHelpOptions = true,
    description = {
      "Salvages keys from one cluster's damaged databases, WALs and snapshots into a"
          + " snapshot file.",
      "If revisions are missing or keys may be stale, lists them and exits with 3."
          + " Never modifies its inputs."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone restore salvage /var/lib/etcd --output-file /mnt/saved.db",
      "  # two members and last night's snapshot fill each other's gaps",
      "  lodestone restore salvage /mnt/m1 /mnt/m2 last-night.zip --output-file saved.db",
      "  lodestone restore salvage /var/lib/etcd --repository s3://backups/prod --output-file saved.db"
    })
public final class RestoreSalvageCommand implements Callable<Ending>, AccessOptions {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Parameters(
      arity = "1..*",
      paramLabel = "INPUT",
      description = "data directories of stopped members, WAL directories, databases or snapshots")
  private List<String> inputs = List.of();

  @Option(
      names = "--output-file",
      required = true,
      paramLabel = "FILE",
      description = "the snapshot to write; doubtful keys are listed in FILE.doubts")
  private Path outputFile = Path.of("");

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = "an older backup of the cluster, to fill gaps")
  private Optional<String> repository = Optional.empty();

  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    Optional<ResolvedRepository> backup = Program.of(command).access().repository();
    Optional<String> misuse = asOf.misuse(backup);
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    SnapshotSalvage salvage = SnapshotSalvage.spillingTo(archives.unpackDirectory());
    for (String input : inputs) {
      if (!ObjectStores.isRemote(input) && Files.isDirectory(FilePaths.parse(input))) {
        salvage.member(FilePaths.parse(input));
      } else {
        salvage.snapshot(archives.at(input));
      }
    }
    if (backup.isPresent()) {
      salvage.backup(
          Restore.from(
              lineage.in(
                  RestoreSource.repository(asOf.applyTo(backup.get()))
                      .withKeyset(keyset.cipher()))));
    }
    return Runner.of(command)
        .accepting(accept.consent())
        .run(
            salvage.into(outputFile, Path.of(outputFile + ".doubts")),
            (plan, outcome) -> {
              output.print(describe(outcome.result()).shortfalls(outcome.shortfalls()));
              explain(outcome.result());
            });
  }

  private Report describe(SalvageReport report) {
    Report shown =
        new Report()
            .fact("complete", report.isLossless())
            .fact("revision", report.revision())
            .fact("endKnown", report.endKnown())
            .fact("keys", report.keys())
            .fact("doubtfulKeys", report.doubts())
            .fact("written", outputFile)
            .list("missingRevisions");
    report
        .missing()
        .forEach(
            range ->
                shown.row(
                    "missingRevisions",
                    "firstMissing",
                    range.first(),
                    "lastMissing",
                    range.last()));
    return shown;
  }

  private void explain(SalvageReport report) {
    report.warnings().forEach(RepositoryOption.warningsOf(command));
    command
        .commandLine()
        .getErr()
        .println(
            "next:  lodestone recover --from-snapshot-file "
                + KeyText.visible(ShellWords.quote(outputFile.toString())));
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    return RepositoryRequest.optional(repository);
  }
}
