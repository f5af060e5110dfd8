package io.lodestone.ctl;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.CommandPath;
import io.lodestone.ctl.command.CommandRunner;
import io.lodestone.ctl.command.CommandStyle;
import io.lodestone.ctl.command.CtlHost;
import io.lodestone.ctl.command.CtlSession;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.keys.CtlDelete;
import io.lodestone.ctl.keys.CtlGet;
import io.lodestone.ctl.keys.CtlPut;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.view.BackupOpener;
import java.util.List;

/** Runs one command line of etcdctl, or opens the shell if it names no command. */
public final class Ctl {
  /** The commands that scripts run most. They need not wait until all others are built. */
  private static final CommandNode FREQUENT =
      CommandNode.group("ctl", "", CtlGet.COMMAND, CtlPut.COMMAND, CtlDelete.COMMAND)
          .withFlags(GlobalFlags.all());

  private Ctl() {}

  /** The commands of the process: those of etcdctl, and the shell. */
  public static CommandNode commands() {
    return AllCommands.ofProcess();
  }

  /** Returns the exit code. An interrupt of the calling thread stops the command. */
  public static int run(List<ByteString> arguments, CtlHost host, BackupOpener backups) {
    return FailureReport.exitCodeOf(
        () -> {
          String api = host.environment().getOrDefault("ETCDCTL_API", "");
          if (!api.isEmpty() && !api.equals("3")) {
            throw CtlFailure.failed(
                "unsupported API version: "
                    + KeyText.visible(api)
                    + "; ETCDCTL_API must be 3 or unset");
          }
          List<Argument> words = arguments.stream().map(Argument::of).toList();
          try (CtlSession session = CtlSession.open(backups)) {
            CommandRunner.run(
                new CommandRunner(commandsFor(words), host, session, CommandStyle.ETCDCTL)
                    .parse(words));
          }
        },
        host);
  }

  /** An abbreviation needs all commands, since it must be unique among them. */
  private static CommandNode commandsFor(List<Argument> words) {
    String typed = new CommandPath(List.of(FREQUENT), words).unknownCommand().orElse("");
    for (CommandNode command : FREQUENT.children()) {
      if (command.name().equals(typed)) {
        return FREQUENT;
      }
    }
    return commands();
  }
}
