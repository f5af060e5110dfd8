package io.lodestone.cli.backup;

import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.maintenance.UnmarkRevision;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup unmark}, which removes the mark of a revision. The retention policy then
 * decides again whether the revision is kept.
 */
@Command(
    name = "unmark",
    mixinStandardHelpOptions = true,
    description =
        "Removes a mark, so that the revision can expire; 'backup describe' lists the marks.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup unmark --repository file:/backups/prod 48213")
public final class BackupUnmarkCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(paramLabel = "REV", description = "the revision")
  private long revision;

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      Lineage chosen = lineage.choose(opened);
      return Runner.of(command)
          .run(
              UnmarkRevision.of(opened, chosen, revision),
              (plan, outcome) ->
                  output.print(
                      new Report().fact("lineage", chosen).fact("unmarkedRevision", revision)));
    }
  }
}
