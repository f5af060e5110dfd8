package io.lodestone.cli.option;

import com.google.common.base.Splitter;
import io.lodestone.restore.machine.RemoteProgram;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options by which this program is run on other machines. */
@NullMarked
public final class SshOptions {
  @Option(
      names = "--ssh",
      paramLabel = "COMMAND",
      description = "the ssh command and its options, separated by spaces; default: ssh")
  private String ssh = "ssh";

  @Option(
      names = "--remote-command",
      paramLabel = "COMMAND",
      description =
          "the command that runs this program as root on those machines, such as 'sudo -n"
              + " lodestone'; default: lodestone")
  private String remoteCommand = "lodestone";

  public RemoteProgram programOn(String host) {
    List<String> command = new ArrayList<>(Splitter.on(' ').omitEmptyStrings().splitToList(ssh));
    command.addAll(List.of("--", host.strip()));
    return new RemoteProgram(host.strip(), command, remoteCommand);
  }
}
