package io.lodestone.cli.migrate;

import io.lodestone.api.Operation;
import io.lodestone.api.Target;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Runner;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code migrate init}, which chooses a method and writes a migration's settings. */
@NullMarked
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Inspects source and destination, picks a method, and writes migration.yaml.",
      "Changes neither cluster. The options that you give go into the file, except passwords.",
      "With only --hosts, finds this machine's etcd, copies Lodestone to the machines that lack it, and shows the plan."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate init --hosts root@etcd1,root@etcd2,root@etcd3",
      "  lodestone migrate init --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379 \\",
      "    --to-initial-cluster m1=http://10.0.1.1:2380"
    })
public final class MigrateInitCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final MigrateOptions settings = new MigrateOptions(Optional.empty());
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--output-file",
      paramLabel = "FILE",
      description = "the file to write, which must be new; default: migration.yaml")
  private Path file = MigrationFileOption.DEFAULT_FILE;

  private boolean possible = true;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Ending ending =
        Runner.of(command)
            .run(
                Operation.atomic(new Target.LocalPath(file), this::write),
                (plan, outcome) -> output.print(outcome.result()));
    return possible ? ending : Ending.FAILED;
  }

  /** Writes the file, which must be new. Checks the migration too, if that changes machines. */
  private Report write() throws IOException, InterruptedException {
    DurableFiles.requireAbsent(file);
    MigrationDraft draft =
        settings.migration().draft(command, DurableFiles.parent(file.toAbsolutePath()));
    Files.writeString(PrivateFiles.createFile(file), draft.text());
    MigrationOptions written;
    try {
      written = MigrateOptions.read(file, Program.of(command).access());
    } catch (InvalidConfigException e) {
      Files.delete(file);
      throw new ParameterException(command.commandLine(), e.getMessage());
    }
    Report report = new Report().fact("file", file).fact("method", draft.method());
    if (!draft.changesMachines()) {
      return report.fact(
          "next", "review its commands, then run: lodestone migrate plan --config " + file);
    }
    possible = MigratePlanCommand.addChecks(report, Migration.builder(written).build().plan());
    return report.fact(
        "next",
        (possible ? "lodestone migrate run" : "fix the problems, then run: lodestone migrate plan")
            + (file.equals(MigrationFileOption.DEFAULT_FILE) ? "" : " --config " + file));
  }
}
