package io.lodestone.cli.option;

import com.google.common.base.Splitter;
import io.lodestone.restore.machine.RemoteProgram;
import io.lodestone.restore.machine.SshLogin;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options by which this program is run on other machines. */
@NullMarked
public final class SshOptions {
  private static final String DEFAULT_COMMAND = "lodestone";

  @Option(
      names = "--ssh",
      paramLabel = "COMMAND",
      description = "the ssh command and its options, separated by spaces; default: ssh")
  private String ssh = "ssh";

  @Option(
      names = "--remote-command",
      paramLabel = "COMMAND",
      description =
          "the command that runs this program as root on those machines, such as 'doas"
              + " lodestone'; default: lodestone, through 'sudo -n' unless the login is root")
  private String remoteCommand = DEFAULT_COMMAND;

  boolean hasRemoteCommand() {
    return !remoteCommand.equals(DEFAULT_COMMAND);
  }

  public RemoteProgram programOn(String host) throws IOException, InterruptedException {
    List<String> login =
        SshLogin.to(host.strip(), Splitter.on(' ').omitEmptyStrings().splitToList(ssh));
    return hasRemoteCommand()
        ? new RemoteProgram(host.strip(), login, remoteCommand)
        : RemoteProgram.on(host.strip(), login);
  }
}
