package io.lodestone.ctl.shell;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.api.KeyText;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.keys.WatchCommand;
import io.lodestone.ctl.keys.WatchPrinter;
import io.lodestone.ctl.syntax.CtlNumbers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The watches of a shell, each of which prints on a thread of its own while the user goes on
 * typing. Confined to the shell's thread.
 */
final class BackgroundWatches implements AutoCloseable {
  private static final Duration TIME_TO_END = Duration.ofSeconds(2);

  private final Map<Long, Running> running = new TreeMap<>();
  private long started;

  private record Running(String key, Thread thread) {}

  List<CommandNode> commands() {
    return List.of(
        WatchCommand.COMMAND.withAction(this::start),
        CtlShell.local("watches", "Lists the watches that are running.", this::list),
        CtlShell.local("unwatch [NUMBER]", "Ends a watch, or all of them.", this::stop));
  }

  private void start(Invocation call) throws IOException, InterruptedException {
    if (call.flags().isOn(WatchCommand.INTERACTIVE)) {
      throw CtlFailure.badArguments(
          "the shell needs no " + WatchCommand.INTERACTIVE + ": type each watch as a command");
    }
    EtcdConnection unused =
        call.cluster().connected(call.timeout()); // a watch would wait without limit
    WatchPrinter watch = WatchCommand.start(call);
    long number = ++started;
    String key =
        call.operands().isEmpty() ? "" : KeyText.of(call.style().key(call.operands().get(0)));
    call.printError("watch ", number, " is running; 'unwatch ", number, "' ends it");
    Thread thread =
        Threads.daemon(
            "ctl-watch-" + number,
            () -> {
              int unusedCode = FailureReport.exitCodeOf(watch::printUntilCanceled, call.host());
            });
    running.put(number, new Running(key, thread));
    thread.start();
  }

  private void list(Invocation call) {
    running.values().removeIf(watch -> !watch.thread().isAlive());
    running.forEach((number, watch) -> call.println(number, "  ", watch.key()));
  }

  private void stop(Invocation call) {
    call.requireOperands(0, 1);
    if (call.operands().isEmpty()) {
      close();
      return;
    }
    Running watch =
        running.remove(
            CtlNumbers.decimal(call.text(0), "the number of a watch", CtlFailure.BAD_ARGUMENTS));
    if (watch == null) {
      throw CtlFailure.failed("there is no watch " + call.text(0) + "; 'watches' lists them");
    }
    end(watch);
  }

  private static void end(Running watch) {
    watch.thread().interrupt();
    Uninterruptibles.joinUninterruptibly(watch.thread(), TIME_TO_END);
  }

  @Override
  public void close() {
    running.values().forEach(BackgroundWatches::end);
    running.clear();
  }
}
