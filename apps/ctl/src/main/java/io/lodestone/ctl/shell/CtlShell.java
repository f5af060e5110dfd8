package io.lodestone.ctl.shell;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.CommandRunner;
import io.lodestone.ctl.command.ConnectionFlags;
import io.lodestone.ctl.command.CtlHost;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.keys.WatchCommand;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jline.terminal.Terminal;
import org.slf4j.LoggerFactory;

/** Reads command lines and runs them, with one connection for all. Confined to one thread. */
public final class CtlShell {

  /** Lets the first prompt appear before the classes of the connection are loaded. */
  private static final long CONNECT_DELAY_MILLIS = 200;

  private final ShellStyle style;
  private final CtlHost host;
  private final CommandRunner runner;
  private final BackgroundWatches watches = new BackgroundWatches();
  private CtlFlags defaults;
  private boolean ended;

  private CtlShell(CommandNode etcdctl, Invocation opening, CtlHost host, IntSupplier columns)
      throws IOException {
    this.style = new ShellStyle(columns);
    this.host = host;
    this.runner = new CommandRunner(withOwnCommands(etcdctl), host, opening.session(), style);
    this.defaults = ConnectionFlags.GLOBAL.withPassword(opening.flags(), host);
    if (defaults.has(GlobalFlags.AT)) {
      moveTo(opening, defaults.text(GlobalFlags.AT));
    }
  }

  /**
   * Runs until {@code exit} or the end of the input, and closes the terminal. Without a terminal,
   * fails as the last command has.
   *
   * @param opening its flags hold for all commands
   */
  public static void run(CommandNode etcdctl, Invocation opening, Optional<Terminal> terminal)
      throws IOException {
    if (terminal.isEmpty()) {
      opening.requireOperands(0);
      new CtlShell(etcdctl, opening, new PipedShellHost(opening.host()), () -> Integer.MAX_VALUE)
          .readInput();
      return;
    }
    try (Terminal opened = terminal.get()) {
      opening.requireOperands(0);
      ShellEditor editor = new ShellEditor(opened, opening.host());
      new CtlShell(etcdctl, opening, editor.newHost(), editor::columns).converse(editor);
    }
  }

  private CommandNode withOwnCommands(CommandNode etcdctl) {
    List<CommandNode> commands = new ArrayList<>(new FolderCommands(style).all());
    commands.add(
        local(
            "at [REVISION|TIME|now]",
            "Shows the keys as they were, from --repository; 'at now' returns to the cluster.",
            this::at));
    for (CommandNode command : etcdctl.children()) {
      if (command.name().equals(WatchCommand.COMMAND.name())) {
        commands.addAll(watches.commands());
      } else {
        commands.add(command);
      }
    }
    commands.add(local("exit", "Ends the shell, as Ctrl-D does.", call -> ended = true));
    commands.add(local("quit", "The same.", call -> ended = true));
    return CommandNode.group("", "Tab completes commands, flags and keys. Ctrl-C stops a command.")
        .withChildren(commands)
        .withFlags(etcdctl.flags());
  }

  static CommandNode local(String usage, String summary, CommandNode.Action action) {
    return CommandNode.command(usage, summary, action).reaching(CommandNode.Reach.NOTHING);
  }

  private void converse(ShellEditor editor) {
    editor.completeBy(
        new ShellCompleter(
            new CommandRunner(runner.root(), editor.newHost(), runner.session(), style),
            () -> defaults,
            style));
    connectInBackground();
    try (watches) {
      while (!ended) {
        Optional<String> typed = editor.readCommand(prompt());
        ended = typed.isEmpty();
        // Several lines come at once if they are pasted.
        for (String line : typed.orElse("").lines().toList()) {
          int unused = ended ? 0 : execute(line, editor.history());
        }
      }
    }
  }

  private void readInput() throws IOException {
    int exitCode = 0;
    try (watches) {
      while (!ended) {
        Optional<ByteString> line = host.readLine();
        ended = line.isEmpty();
        String text = line.orElse(ByteString.EMPTY).toStringUtf8().strip();
        if (!text.isEmpty() && !text.startsWith("#")) {
          exitCode = execute(text, ShellHistory.none());
        }
      }
    }
    if (exitCode != 0) {
      throw new CtlFailure(exitCode, "");
    }
  }

  private int execute(String line, ShellHistory history) {
    int exitCode =
        FailureReport.exitCodeOf(
            () -> {
              Invocation call;
              try {
                call = runner.parse(ShellWords.arguments(line), defaults);
              } catch (CtlFailure | LodestoneException e) {
                history.rememberMistake(line);
                throw e;
              }
              history.remember(line, call);
              if (!line.isBlank()) {
                CommandRunner.run(call);
              }
            },
            host);
    boolean unused = Thread.interrupted(); // Ctrl-C was meant for this command only
    return exitCode;
  }

  private String prompt() {
    String folder = style.folder().isEmpty() ? "" : " " + KeyText.of(style.folder());
    return "ctl"
        + folder
        + (defaults.has(GlobalFlags.AT) ? " @" + defaults.text(GlobalFlags.AT) : "")
        + "> ";
  }

  /**
   * So that the first command or completion need not wait. Not at a past moment, whose cluster may
   * be gone.
   */
  private void connectInBackground() {
    if (defaults.has(GlobalFlags.AT)) {
      return;
    }
    Invocation call = runner.parse(List.of(), defaults);

    Threads.daemon(
            "ctl-connect",
            () -> {
              try {
                TimeUnit.MILLISECONDS.sleep(CONNECT_DELAY_MILLIS);
                StatusResponse unused =
                    call.cluster()
                        .read(
                            MaintenanceGrpc.getStatusMethod(),
                            StatusRequest.getDefaultInstance(),
                            call.timeout());
              } catch (IOException | InterruptedException | CtlFailure | LodestoneException e) {
                // Not in a constant: the start of the logging would delay the prompt.
                LoggerFactory.getLogger(CtlShell.class)
                    .atDebug()
                    .setCause(e)
                    .log("not connected yet; the first command tries again, and reports a failure");
              }
            })
        .start();
  }

  private void at(Invocation call) throws IOException {
    String moment =
        call.operands().stream().map(ByteString::toStringUtf8).collect(Collectors.joining(" "));
    if (moment.equals("now")) {
      defaults = defaults.without(GlobalFlags.AT);
    } else if (!moment.isEmpty()) {
      moveTo(call, moment);
    }
    call.println(
        defaults.has(GlobalFlags.AT)
            ? "at revision " + defaults.text(GlobalFlags.AT) + " of the backup"
            : "at the running cluster");
  }

  /** Keeps the revision, since a time such as "10 minutes ago" would move on. */
  private void moveTo(Invocation call, String moment) throws IOException {
    String revision = Long.toString(call.backup(moment).revision());
    for (CtlFlag flag : GlobalFlags.OF_REPOSITORY) {
      defaults = defaults.with(flag, call.flags().bytes(flag));
    }
    defaults = defaults.with(GlobalFlags.AT, revision);
  }
}
