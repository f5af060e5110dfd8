package io.lodestone.ctl;

import io.lodestone.ctl.admin.CheckCommands;
import io.lodestone.ctl.admin.EndpointCommands;
import io.lodestone.ctl.admin.MaintenanceCommands;
import io.lodestone.ctl.admin.MemberCommands;
import io.lodestone.ctl.admin.SnapshotCommands;
import io.lodestone.ctl.auth.AuthCommands;
import io.lodestone.ctl.auth.RoleCommands;
import io.lodestone.ctl.auth.UserCommands;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.command.HelpText;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.keys.CtlDelete;
import io.lodestone.ctl.keys.CtlGet;
import io.lodestone.ctl.keys.CtlPut;
import io.lodestone.ctl.keys.CtlTxn;
import io.lodestone.ctl.keys.MirrorCommand;
import io.lodestone.ctl.keys.WatchCommand;
import io.lodestone.ctl.lease.CoordinationCommands;
import io.lodestone.ctl.lease.LeaseCommands;
import io.lodestone.ctl.shell.CtlShell;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jline.terminal.Terminal;

/** The tree of all commands. */
final class AllCommands {
  private static final CommandNode VERSION =
      CommandNode.command(
              "version",
              "Prints the release of etcdctl that this program stands in for.",
              call -> call.println("etcdctl version: 3.5.30\nAPI version: 3.5"))
          .reaching(CommandNode.Reach.NOTHING);

  /** The commands of etcdctl. */
  private static final CommandNode COMMANDS =
      CommandNode.group(
              "ctl",
              "Has the commands, flags, ETCDCTL_ variables, output and exit codes of etcdctl 3.5. Alone, opens a shell for them.",
              CtlGet.COMMAND,
              CtlPut.COMMAND,
              CtlDelete.COMMAND,
              CtlTxn.COMMAND,
              WatchCommand.COMMAND,
              LeaseCommands.GROUP,
              CoordinationCommands.LOCK,
              CoordinationCommands.ELECT,
              MemberCommands.GROUP,
              MemberCommands.MOVE_LEADER,
              EndpointCommands.GROUP,
              MaintenanceCommands.ALARM,
              MaintenanceCommands.COMPACTION,
              MaintenanceCommands.DEFRAG,
              SnapshotCommands.GROUP,
              MirrorCommand.COMMAND,
              CheckCommands.group(Duration.ofMinutes(1)),
              AuthCommands.GROUP,
              UserCommands.GROUP,
              RoleCommands.GROUP,
              VERSION,
              HelpText.COMMAND)
          .withFlags(GlobalFlags.all());

  private AllCommands() {}

  /** The commands of the process: those of etcdctl, and the shell. */
  static CommandNode ofProcess() {
    CommandNode shell =
        CommandNode.command(
                "shell",
                "Opens the shell; without a terminal, reads its commands from standard input.",
                call -> CtlShell.run(COMMANDS, call, call.host().openTerminal()))
            .reaching(CommandNode.Reach.CLUSTER_OR_BACKUP);
    return COMMANDS
        .withChildren(Stream.concat(COMMANDS.children().stream(), Stream.of(shell)).toList())
        .withAction(AllCommands::runAlone)
        .reaching(CommandNode.Reach.CLUSTER_OR_BACKUP);
  }

  /**
   * A script that runs etcdctl alone only looks whether it is installed, and must not wait for
   * input.
   */
  private static void runAlone(Invocation call) throws IOException, InterruptedException {
    Optional<Terminal> terminal =
        call.operands().isEmpty() ? call.host().openTerminal() : Optional.empty();
    if (terminal.isPresent()) {
      CtlShell.run(COMMANDS, call, terminal);
    } else {
      HelpText.print(call.path(), call);
    }
  }
}
