package io.lodestone.cli.migrate;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationStep;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/**
 * Implements {@code migrate cutover}, which stops writes on the source, checks that both clusters
 * are equal, and sends the clients to the destination.
 */
@Command(
    name = "cutover",
    mixinStandardHelpOptions = true,
    description = {
      "Stops writes on the source, verifies that both sides are equal, and switches"
          + " the clients over.",
      "Replays the last writes, compares both sides, and then runs --cutover-command."
          + " If 'migrate run' is",
      "running, that process performs the cutover; otherwise this command does.",
      "If anything fails before the verification is complete, the source accepts" + " writes again."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone migrate cutover --config migration.yaml")
public final class MigrateCutoverCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @ParentCommand private MigrateCommand parent;

  @Mixin private final MigrateOptions settings = new MigrateOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    MigrationBuilder builder = settings.builder().cutoverWhenSteady();
    try (MigrationSteps steps = new MigrationSteps(command.commandLine().getErr())) {
      Migration migration = builder.listener(steps.orLog()).build();
      MigrationSignals signals = parent.listenForSignals(migration);
      return Runner.of(command)
          .accepting(settings.consent())
          .run(
              migration.operation(MigrationStep.CUT_OVER),
              (plan, outcome) -> signals.print(output, MigrateStatusCommand.report(outcome)));
    }
  }
}
