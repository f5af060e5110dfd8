package io.lodestone.ctl.command;

import com.google.common.base.Throwables;
import io.lodestone.api.KeyText;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlOutput;
import io.lodestone.ctl.output.OutputFormat;
import io.lodestone.ctl.output.Presentation;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import io.lodestone.ctl.syntax.GoStrings;
import io.lodestone.ctl.syntax.ParsedArguments;
import java.io.IOException;
import java.util.List;

/** Finds the command that a command line names, and runs it. */
public record CommandRunner(
    CommandNode root, CtlHost host, CtlSession session, CommandStyle style) {
  /** Parses a command line of the process. Variables stand in for flags. */
  public Invocation parse(List<Argument> words) {
    CommandPath path = find(words);
    ParsedArguments arguments = path.parse();
    if (path.command().reach() == CommandNode.Reach.NOTHING
        || HelpText.isRequested(arguments.flags())) {
      return invocation(path, arguments, arguments.flags());
    }
    CtlOutput err = new CtlOutput(host.err(), Presentation.RAW);
    return invocation(
        path,
        arguments,
        FlagVariables.addTo(
            arguments.flags(),
            path,
            host.environment(),
            warning -> err.atomically(out -> out.line("warning: ", KeyText.visible(warning)))));
  }

  /** Parses a line of the shell, whose flags win over those with which the shell was opened. */
  public Invocation parse(List<Argument> words, CtlFlags defaults) {
    CommandPath path = find(words);
    ParsedArguments arguments = path.parse();
    // One user's password is never sent for another.
    CtlFlags below =
        arguments.flags().has(GlobalFlags.USER) ? defaults.without(GlobalFlags.PASSWORD) : defaults;
    return invocation(path, arguments, arguments.flags().over(below));
  }

  private CommandPath find(List<Argument> words) {
    CommandPath path = CommandPath.find(root, words);
    if (path.name().isEmpty() && path.unknownCommand().isPresent()) {
      throw CtlFailure.failed(
          "unknown command "
              + GoStrings.quote(path.unknownCommand().get())
              + "; 'help' lists the commands");
    }
    return path;
  }

  private Invocation invocation(CommandPath path, ParsedArguments arguments, CtlFlags flags) {
    return new Invocation(
        path,
        new ParsedArguments(flags, arguments.operands(), arguments.dashesAt()),
        host,
        session,
        style);
  }

  /** Runs the command. A group prints its help. */
  public static void run(Invocation call) throws IOException, InterruptedException {
    CommandNode command = call.path().command();
    if (command.action().isEmpty() || HelpText.isRequested(call.flags())) {
      HelpText.print(call.path(), call);
      return;
    }
    if (command.reach() != CommandNode.Reach.NOTHING) {
      OutputFormat unused = call.format(); // refused before anything is written
    }
    if (command.reach() == CommandNode.Reach.CLUSTER && call.flags().has(GlobalFlags.AT)) {
      throw CtlFailure.badArguments(
          call.path().name()
              + " is for the running cluster, not for a past moment"
              + (call.style().isForPeople() ? "; 'at now' returns to it" : ""));
    }
    if (call.flags().isOn(GlobalFlags.DEBUG)) {
      debug(command.action().get(), call);
    } else {
      command.action().get().run(call);
    }
  }

  private static void debug(CommandNode.Action action, Invocation call)
      throws IOException, InterruptedException {
    for (CtlFlag flag : GlobalFlags.OF_ETCDCTL) {
      boolean hidden = flag.kind() == CtlFlag.Kind.SECRET && call.flags().has(flag);
      call.printError(
          flag.variable(),
          "=",
          hidden ? "<hidden>" : RedactedAddresses.text(call.flags().text(flag)));
    }
    try {
      action.run(call);
    } catch (IOException | RuntimeException e) {
      call.printError(RedactedAddresses.text(Throwables.getStackTraceAsString(e).strip()));
      throw e;
    }
  }
}
