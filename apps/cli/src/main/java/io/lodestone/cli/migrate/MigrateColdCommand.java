package io.lodestone.cli.migrate;

import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.SettingsFileOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.restore.RestoreDisplay;
import io.lodestone.cli.restore.RestoreSourceOptions;
import io.lodestone.cli.run.Runner;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.cold.ColdMigration;
import io.lodestone.migrate.cold.ColdMigration.Moved;
import io.lodestone.restore.Restore;
import io.lodestone.restore.access.RepositoryRequest.Need;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code migrate cold}, which moves the data of a stopped cluster into an empty running
 * cluster.
 */
@Command(
    name = "cold",
    mixinStandardHelpOptions = true,
    description = {
      "Loads the data of a stopped cluster into a running, empty cluster through its API.",
      "The source can be a snapshot file, a member's data directory or a repository."
          + " Each revision is replayed as one",
      "transaction and keeps its number. Users and roles are not copied. You can kill"
          + " the command and run it again. If you can",
      "start the destination on a new data directory, use 'lodestone restore' instead:"
          + " it is faster and keeps users."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate cold --from-snapshot-file last.db --endpoints 10.0.1.1:2379,10.0.1.2:2379",
      "  lodestone migrate cold --repository s3://backups/prod --at 12345 --endpoints 10.0.1.1:2379"
    })
public final class MigrateColdCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @ArgGroup(exclusive = false, heading = "Source%n")
  private final RestoreSourceOptions source = new RestoreSourceOptions();

  @Mixin private final ClusterOptions destination = new ClusterOptions();
  @Mixin private final DestinationLoginOptions login = new DestinationLoginOptions();
  @Mixin private final MigrationDirOption directory = new MigrationDirOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Mixin
  @SuppressWarnings("UnusedVariable") // it sets the other options
  private final SettingsFileOption config = new SettingsFileOption();

  @Option(
      names = {"--timeout", "--patience"},
      paramLabel = "TIME",
      description = "how long the destination may be unreachable; default: 10m")
  private Duration timeout = MigrationBuilder.DEFAULT_TIMEOUT;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Optional<String> misuse = source.misuse();
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    // Otherwise the cluster whose backup is read would be taken as the destination too.
    if (source.repositoryRequest().need() == Need.REQUIRED && !destination.namesTarget()) {
      throw new ParameterException(
          command.commandLine(),
          "Missing required option: '--endpoints=HOST:PORT'; name the destination, since the"
              + " settings describe only the source");
    }
    Restore restore = source.toRestore(lineage, keyset).reportingTo(new RestoreDisplay(command));
    ColdMigration.Source data =
        ColdMigration.Source.of(
            restore::openForNewCluster,
            () -> source.toRestore(lineage, keyset).recordedUsers().requiresLogin(),
            restore::lastRaftIndex);
    try (MigrationProgress progress = new MigrationProgress()) {
      ColdMigration migration =
          new ColdMigration(
              login.applyTo(destination.toClientOptions()), directory.path(), timeout, progress);
      return Runner.of(command)
          .accepting(accept.consent())
          .run(
              migration.operation(restore.describe(), data),
              (plan, outcome) -> output.print(report(outcome.result())));
    }
  }

  private static Report report(Moved moved) {
    return new Report()
        .fact("revision", moved.revision())
        .fact("compactRevision", moved.compactRevision())
        .fact("leases", moved.leases())
        .fact("provedMembers", moved.members());
  }
}
