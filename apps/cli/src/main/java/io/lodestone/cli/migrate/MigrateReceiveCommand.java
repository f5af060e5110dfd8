package io.lodestone.cli.migrate;

import io.lodestone.api.Operation;
import io.lodestone.api.Target;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.relocation.SshHosts;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.delivery.MemberReceiver;
import io.lodestone.restore.machine.delivery.MemberRetirement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code migrate receive}, which {@code migrate run --hosts} runs on each new machine.
 */
@NullMarked
@Command(
    name = "receive",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Receives a new member's data from 'migrate run --hosts', and starts the member.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone migrate run --config migration.yaml --hosts new1,new2,new3")
public final class MigrateReceiveCommand implements Callable<Ending> {
  private static final Target THIS_MACHINE = new Target.Named("machine", "localhost");

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Option(
      names = "--installation",
      paramLabel = "UNIT",
      description = "which member, if the machine has several")
  private Optional<String> installation = Optional.empty();

  @Option(
      names = "--retire",
      description =
          "instead, stop and disable the member, unless the input lists one of its peer URLs")
  private boolean retire;

  @Option(names = "--serve", description = "instead, answer the calls of a migration by members")
  private boolean serve;

  /** Earlier builds reject this option. Without it, they would misread the calls and hang. */
  @Option(
      names = "--calls",
      description = "answer the calls of a migration to a new cluster; the default")
  private boolean unusedCalls;

  @Override
  public Ending call() throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    return Runner.of(command)
        .run(Operation.atomic(THIS_MACHINE, () -> answer(in)), (plan, outcome) -> {});
  }

  /** The migration at the other end has the plan and the consent, and checks each answer. */
  private Target answer(BufferedReader in) throws IOException, InterruptedException {
    if (serve) {
      SshHosts.serve(in, command.commandLine().getOut());
    } else if (retire) {
      MemberRetirement.retire(Machine.local(), installation, in.lines().toList());
    } else {
      MemberReceiver.serve(Machine.local(), installation, in, command.commandLine().getOut());
    }
    return THIS_MACHINE;
  }
}
