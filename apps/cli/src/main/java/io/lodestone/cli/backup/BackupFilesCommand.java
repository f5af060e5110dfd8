package io.lodestone.cli.backup;

import io.lodestone.backup.files.KeptFiles;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.storage.Repository;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code backup files}, which lists and extracts the kept files. */
@NullMarked
@Command(
    name = "files",
    mixinStandardHelpOptions = true,
    description =
        "Lists or extracts the certificates, keys and settings that were kept of each machine.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup files --repository s3://backups/prod --keyset keyset.json",
      "  lodestone backup files --host cp1 --at '2 days ago' --extract cp1-files"
    })
public final class BackupFilesCommand implements Callable<Ending> {
  @Option(names = "--host", paramLabel = "NAME", description = "only this machine; default: all")
  private Optional<String> host = Optional.empty();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "the files as of this time; default: the newest")
  private Optional<Instant> at = Optional.empty();

  @Option(
      names = "--extract",
      paramLabel = "DIR",
      description =
          "write one machine's files below this new or empty directory; they include private keys")
  private Optional<Path> directory = Optional.empty();

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException {
    try (Repository opened = repository.open()) {
      List<KeptFiles> machines = KeptFiles.read(opened.fileSets(), host, at.orElse(Instant.MAX));
      if (directory.isPresent()) {
        if (machines.size() > 1) {
          throw new InvalidConfigException(
              "the backup has the files of " + String.join(", ", opened.fileSets().hosts()),
              "choose one machine with --host");
        }
        machines.get(0).extractTo(directory.get());
      }
      Report report = new Report().list("files");
      machines.forEach(machine -> addRows(report, machine));
      output.print(report);
      return Ending.COMPLETE;
    }
  }

  private static void addRows(Report report, KeptFiles machine) {
    FileSetNotes notes = FileSetNotes.in(machine.set().files());
    for (KeptFile file : machine.files()) {
      report.row(
          "files",
          "host",
          machine.host(),
          "keptAt",
          machine.set().at(),
          "owner",
          file.owner() + ":" + file.group(),
          "mode",
          Integer.toOctalString(file.mode()),
          "bytes",
          new Report.Size(file.content().orElseThrow().size()),
          "path",
          file.path(),
          "linkTo",
          notes.linkTarget(file.path()).orElse(""));
    }
  }
}
