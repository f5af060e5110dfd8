package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.maintenance.UpgradeFormat;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code lodestone backup upgrade}. */
@NullMarked
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "Raises a repository's format version, so that its agents send fewer requests.",
      "An agent does that when it starts, so this is needed only for a repository that no updated agent has written.",
      "No backup is rewritten. A repository with ballots stays as it is, and the exit code is 3."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup upgrade --repository s3://backups/prod")
public final class BackupUpgradeCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      return Runner.of(command)
          .run(new UpgradeFormat(opened), (plan, outcome) -> print(opened.location(), outcome));
    }
  }

  private void print(String location, Outcome<Boolean> outcome) {
    output.print(
        new Report()
            .fact("repository", location)
            .fact("changed", outcome.result())
            .fact("upgraded", outcome.isComplete())
            .shortfalls(outcome.shortfalls()));
  }
}
