package io.lodestone.cli.option;

import io.lodestone.api.KeyText;
import io.lodestone.restore.machine.ssh.RemoteProgram;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options by which {@code init} and {@code recover} reach other machines, and bring this
 * program there.
 */
@NullMarked
public final class RemoteProgramOptions {
  @Mixin private final SshOptions ssh = new SshOptions();

  @Option(
      names = "--copy-program",
      description =
          "with --hosts, also copy this Lodestone to /opt on the machines that have another build")
  private boolean copies;

  /**
   * Returns, by host, the command that runs this program there. Copies the program first if the
   * machine has no installation of its own, or the user has asked for that.
   */
  public Map<String, List<String>> prepare(
      CommandSpec command, List<String> hosts, String arguments)
      throws IOException, InterruptedException {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    for (String host : hosts) {
      RemoteProgram program = ssh.programOn(host);
      if (copies || dependsOnCopies(program)) {
        program =
            program.withBuild(
                command.root().version()[0],
                step -> command.commandLine().getErr().println(KeyText.visible(step)));
      }
      commands.put(program.host(), program.command(arguments));
    }
    return commands;
  }

  private boolean dependsOnCopies(RemoteProgram program) throws IOException, InterruptedException {
    return !ssh.hasRemoteCommand()
        && RemoteProgram.installedFolder().isPresent()
        && !program.isInstalled();
  }
}
