package io.lodestone.cli.migrate;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationStep;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Implements {@code migrate abort}, which gives up a migration before its cutover. */
@Command(
    name = "abort",
    mixinStandardHelpOptions = true,
    description = {
      "Aborts a migration before its cutover. If the source was fenced, it accepts"
          + " writes again.",
      "The destination and its data are left for you to stop and remove. If 'migrate"
          + " run' is running, the request",
      "goes to that process."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone migrate abort --config migration.yaml")
public final class MigrateAbortCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @Mixin private final MigrateOptions settings = new MigrateOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    Migration migration = settings.builder().build();
    return Runner.of(command)
        .accepting(settings.consent())
        .run(
            migration.operation(MigrationStep.ABORT),
            (plan, outcome) -> output.print(MigrateStatusCommand.report(outcome)));
  }
}
