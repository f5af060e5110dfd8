package io.lodestone.cli.migrate;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.migrate.MergeReport;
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
 * Implements {@code migrate rollback}, which undoes a cutover: the source accepts writes again, and
 * the destination does not.
 */
@Command(
    name = "rollback",
    mixinStandardHelpOptions = true,
    description = {
      "Reverts a cutover: fences the destination, reopens the source for writes, and"
          + " runs --rollback-command.",
      "With --keep-rollback, writes made on the destination since the cutover are"
          + " first replayed on the source and verified, also if 'migrate run' is not running.",
      "Without it, or if clients kept writing to the source, the rollback is refused."
          + " Then use --merge to copy the destination's",
      "changes to the source key by key."
    },
    footerHeading = "%nExample:%n",
    footer = {
      "  lodestone migrate rollback --config migration.yaml",
      "  lodestone migrate rollback --config migration.yaml --merge"
    })
public final class MigrateRollbackCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @ParentCommand private MigrateCommand parent;

  @Mixin private final MigrateOptions settings = new MigrateOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--merge",
      description =
          "if the source cannot replay the destination's revisions, merge the differences"
              + " into it. A key changed on one side gets that side's value. If both sides"
              + " changed it, the destination wins, and the source's value is saved in"
              + " overwritten.jsonl in --dir. The source's revision continues above the destination's")
  private boolean merge;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Migration migration = settings.builder().build();
    MigrationSignals signals = parent.listenForSignals(migration);
    return Runner.of(command)
        .accepting(settings.consent())
        .run(
            migration.operation(merge ? MigrationStep.ROLLBACK_MERGING : MigrationStep.ROLLBACK),
            (plan, outcome) -> {
              Report report = MigrateStatusCommand.report(outcome);
              if (merge) {
                migration.mergeReport().ifPresent(merged -> add(merged, report));
              }
              signals.print(output, report);
            });
  }

  private static void add(MergeReport merged, Report report) {
    report
        .fact("keysWritten", merged.puts())
        .fact("keysDeleted", merged.deletes())
        .list("keptAtSource")
        .list("overwrittenAtSource");
    merged.kept().forEach(key -> report.row("keptAtSource", "key", key));
    merged
        .overwritten()
        .forEach(
            key ->
                report.row(
                    "overwrittenAtSource", "key", key, "formerValueIn", merged.overwrittenFile()));
  }
}
