package io.lodestone.cli.migrate;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.restore.DirectoryOwnerHint;
import io.lodestone.cli.run.Runner;
import io.lodestone.metrics.MetricsServer;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationStep;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Implements {@code migrate run}, which begins or continues a migration, in the foreground. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Starts a migration, or resumes one that was stopped or killed in any phase.",
      "Writes the destination's data, waits for it to start, then follows the source until the cutover is requested."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate run --config migration.yaml",
      "  lodestone migrate run --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379 \\",
      "      --to-initial-cluster m1=http://10.0.1.1:2380 --to-data-dir /srv/new --cutover-when-steady",
      "  lodestone migrate run --config migration.yaml --listen 127.0.0.1:9380"
    })
public final class MigrateRunCommand implements Callable<Ending> {
  private static final Logger LOG = LoggerFactory.getLogger(MigrateRunCommand.class);

  @Spec private CommandSpec command;
  @ParentCommand private MigrateCommand parent;

  @Mixin private final MigrateOptions settings = new MigrateOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--cutover-when-steady",
      description = "cut over automatically, without waiting for 'migrate cutover'")
  private boolean cutover;

  @Override
  public Ending call() throws IOException, InterruptedException {
    MigrationBuilder builder = settings.builder();
    settings
        .warnings()
        .forEach(unused -> LOG.atWarn().addKeyValue("reason", unused).log("an option is not used"));
    DirectoryOwnerHint.beforeCreating(settings.migration().seedDirectories())
        .ifPresent(command.commandLine().getErr()::println);
    if (cutover) {
      builder.cutoverWhenSteady();
    }
    Optional<MetricsServer> metrics = settings.migration().openMetricsPort();
    try (MigrationSteps steps = new MigrationSteps(command.commandLine().getErr())) {
      Migration migration = builder.listener(steps.orLog()).build();
      MigrationSignals signals = parent.listenForSignals(migration);
      return Runner.of(command)
          .accepting(settings.consent())
          .run(
              migration.operation(MigrationStep.RUN),
              (plan, outcome) -> signals.print(output, MigrateStatusCommand.report(outcome)));
    } finally {
      metrics.ifPresent(MetricsServer::close);
    }
  }
}
