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
      "Completes a migration, and gives up the rollback that --keep-rollback has kept possible.",
      "The source stays fenced, and can be switched off. Point the backup agent at the destination, if that is not done."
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
