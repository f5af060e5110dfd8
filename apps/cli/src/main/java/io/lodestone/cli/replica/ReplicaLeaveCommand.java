package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.EtcdConnection;
import io.lodestone.replica.LearnerRemoval;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code replica leave}, which removes a replica that is a learner from its cluster. */
@Command(
    name = "leave",
    mixinStandardHelpOptions = true,
    description = {
      "Removes a replica that runs, or ran, with --mode raft from its cluster's members.",
      "A running replica then exits. Its copy stays: started again, it joins as a new learner and continues after it."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone replica leave --data-dir /var/lib/replica --endpoints 10.0.0.1:2379,10.0.0.2:2379")
public final class ReplicaLeaveCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "the data directory of the replica")
  private Path dataDir = Path.of("default.replica");

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (EtcdConnection connection = EtcdConnection.open(source.toClientOptions())) {
      return Runner.of(command)
          .run(
              new LearnerRemoval(connection, dataDir),
              (plan, outcome) ->
                  output.print(
                      new Report()
                          .fact("clusterId", plan.cluster().id().toString())
                          .fact("removedMember", Long.toHexString(outcome.result()))));
    }
  }
}
