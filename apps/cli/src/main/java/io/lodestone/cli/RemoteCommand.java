package io.lodestone.cli;

import io.lodestone.api.KeyText;
import io.lodestone.backup.setup.AgentDelivery;
import io.lodestone.backup.setup.MachineSetup;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.relocation.SshHosts;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.server.DataDirectorySink;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Answers the calls of a job on another machine, which starts this command through ssh. That job
 * has the plan and the consent, and checks each answer.
 */
@NullMarked
@Command(
    name = RemoteCommand.NAME,
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Answers the calls that --hosts sends from another machine.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone recover --hosts root@cp1,root@cp2,root@cp3")
final class RemoteCommand implements Callable<Ending> {
  static final String NAME = "remote";

  /** Each is named after the command that calls. */
  enum Job {
    INIT,
    RECOVER,
    MIGRATE
  }

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Parameters(paramLabel = "JOB", description = "the command that calls: init, recover or migrate")
  private Job job;

  @Option(names = "--config", paramLabel = "FILE", description = "for init, the agent's settings")
  private Optional<Path> config = Optional.empty();

  @Option(names = "--cluster", paramLabel = "NAME", description = "for init, the cluster's name")
  private String cluster = "";

  @Option(
      names = "--installation",
      paramLabel = "UNIT",
      description = "for init, which member, if the machine has several")
  private Optional<String> installation = Optional.empty();

  @Option(names = "--auto-repair", description = "for init, also install automatic repair")
  private boolean autoRepair;

  /** Leaves out this command's name, so that the process is paced and logs like its job. */
  static String[] jobOf(String... arguments) {
    return arguments.length > 0 && arguments[0].equals(NAME)
        ? Arrays.copyOfRange(arguments, 1, arguments.length)
        : arguments;
  }

  @Override
  public Ending call() throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintWriter out = command.commandLine().getOut();
    switch (job) {
      case INIT -> AgentDelivery.serve(setup().receiver(), in, out);
      case RECOVER -> Recovery.serve(Machine.local(), DataDirectorySink::new, in, out);
      case MIGRATE -> SshHosts.serve(in, out);
    }
    return Ending.COMPLETE;
  }

  private MachineSetup setup() {
    Machine machine = Machine.local();
    SettingsLocation location = Program.of(command).settingsLocation();
    PrintWriter err = command.commandLine().getErr();
    return new MachineSetup(
        machine,
        config.orElseGet(location::forNewSettings).toAbsolutePath(),
        cluster,
        installation,
        autoRepair,
        location.environment(),
        step -> {
          err.println(KeyText.visible(machine.hostName() + ": " + step));
          err.flush();
        });
  }
}
