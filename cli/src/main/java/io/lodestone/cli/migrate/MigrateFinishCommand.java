package io.lodestone.cli.migrate;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.migrate.Migration;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code migrate finish}, which ends a migration after its cutover, when no rollback is
 * needed any more.
 */
@Command(
    name = "finish",
    mixinStandardHelpOptions = true,
    description = {
      "Completes a migration, which ends the option to roll back that --keep-rollback"
          + " provides.",
      "The source stays fenced, and you can shut it down. Point the backup agent at"
          + " the destination if you have not done so yet."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone migrate finish --config migration.yaml")
public final class MigrateFinishCommand implements Callable<Integer> {
  @Mixin private final MigrationSettings settings = new MigrationSettings();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Migration migration = settings.builder().build();
    migration.finish();
    output.print(MigrateStatusCommand.report(migration.report()));
    return ExitCodes.DONE;
  }
}
