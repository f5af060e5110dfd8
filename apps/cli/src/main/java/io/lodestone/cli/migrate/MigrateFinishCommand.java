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
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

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
      "Refuses while clients renew leases or watch at the source. Then retires the source, with --retire-command or --source-hosts;",
      "otherwise it stays fenced, and you stop it. If 'migrate run' is not running, this command does its work."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone migrate finish --config migration.yaml")
public final class MigrateFinishCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @ParentCommand private MigrateCommand parent;

  @Mixin private final MigrateOptions settings = new MigrateOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--force",
      description =
          "finish although clients remain or the late proof is incomplete; unless the source is retired, a lock can then get two holders; also skips a machine that is gone")
  private boolean force;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Migration migration = settings.builder().build();
    MigrationSignals signals = parent.listenForSignals(migration);
    return Runner.of(command)
        .accepting(settings.consent())
        .run(
            migration.operation(force ? MigrationStep.FORCE_FINISH : MigrationStep.FINISH),
            (plan, outcome) -> signals.print(output, MigrateStatusCommand.report(outcome)));
  }
}
