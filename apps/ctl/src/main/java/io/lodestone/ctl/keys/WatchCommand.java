package io.lodestone.ctl.keys;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.CommandPath;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.CtlWatch;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Implements {@code watch}. With {@code -i}, each watch that is read from standard input prints on
 * a thread of its own.
 */
public final class WatchCommand {
  public static final CtlFlag INTERACTIVE =
      CtlFlag.toggle("interactive", "read lines 'watch ...' and 'progress' from standard input")
          .withLetter("i");
  private static final CtlFlag REVISION = CtlFlag.number("rev", "begin at this revision");
  private static final CtlFlag PREVIOUS =
      CtlFlag.toggle("prev-kv", "also print what each key was before");
  private static final CtlFlag PROGRESS =
      CtlFlag.toggle("progress-notify", "print the revision now and then while nothing changes");

  public static final CommandNode COMMAND =
      CommandNode.command(
          "watch KEY [RANGE_END] [-- PROGRAM...]",
          "Prints each change of keys, and runs PROGRAM for it.",
          WatchCommand::run,
          RangeOperands.PREFIX,
          REVISION,
          PREVIOUS,
          PROGRESS,
          INTERACTIVE);

  private static final String KEY_VARIABLE = "ETCDCTL_WATCH_KEY";
  private static final String END_VARIABLE = "ETCDCTL_WATCH_RANGE_END";

  private WatchCommand() {}

  private static void run(Invocation call) throws IOException, InterruptedException {
    if (call.flags().isOn(INTERACTIVE)) {
      runInteractively(call);
    } else {
      start(call).printUntilCanceled();
      throw new CtlFailure(CtlFailure.INTERRUPTED, "watch is canceled by the server");
    }
  }

  /** Returns once the server has created the watch, or has refused it. */
  public static WatchPrinter start(Invocation call) throws IOException, InterruptedException {
    return start(call, call);
  }

  /**
   * Starts one watch.
   *
   * @param line has the arguments of the watch
   */
  private static WatchPrinter start(Invocation call, Invocation line)
      throws IOException, InterruptedException {
    List<ByteString> operands = line.operands();
    int dashesAt = line.dashesAt().orElse(operands.size());
    List<ByteString> program = operands.subList(dashesAt, operands.size());
    if (line.dashesAt().isPresent() && program.isEmpty()) {
      throw line.wrongUsage();
    }
    KeyRange keys = keys(line, operands.subList(0, dashesAt));
    CtlFlags flags = line.flags();
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder()
            .setKey(keys.start())
            .setRangeEnd(keys.end())
            .setStartRevision(flags.number(REVISION))
            .setPrevKv(flags.isOn(PREVIOUS))
            .setProgressNotify(flags.isOn(PROGRESS))
            .build();
    CtlWatch watch = new CtlWatch(call.cluster(), request).requiringLeader();
    try {
      watch.awaitCreated();
    } catch (InterruptedException e) {
      watch.close();
      throw e;
    }
    return new WatchPrinter(call, watch, program);
  }

  private static KeyRange keys(Invocation line, List<ByteString> typed) {
    List<ByteString> ofVariables = variables(line);
    if (!typed.isEmpty() && !ofVariables.isEmpty()) {
      throw CtlFailure.badArguments(
          "the key is named twice: by an argument, and by " + KEY_VARIABLE);
    }
    List<ByteString> named = typed.isEmpty() ? ofVariables : typed;
    if (named.isEmpty()) {
      throw line.wrongUsage();
    }
    ByteString key = line.style().key(named.get(0));
    boolean prefix = line.flags().isOn(RangeOperands.PREFIX);
    if (named.size() != 2) {
      return prefix ? KeyRange.prefix(key) : KeyRange.single(key);
    }
    if (prefix) {
      throw CtlFailure.badArguments(
          "with " + RangeOperands.PREFIX + ", name one key and no end of a range");
    }
    return new KeyRange(key, RangeOperands.end(line, named.get(1)));
  }

  private static List<ByteString> variables(Invocation call) {
    String key = call.host().environment().getOrDefault(KEY_VARIABLE, "");
    String end = call.host().environment().getOrDefault(END_VARIABLE, "");
    if (key.isEmpty() && !end.isEmpty()) {
      throw CtlFailure.badArguments(END_VARIABLE + " needs " + KEY_VARIABLE);
    }
    return Stream.of(key, end)
        .filter(value -> !value.isEmpty())
        .map(ByteString::copyFromUtf8)
        .toList();
  }

  /** Ends with the input, or as soon as one of the watches fails. */
  private static void runInteractively(Invocation call) throws IOException, InterruptedException {
    ExecutorService threads = Executors.newCachedThreadPool(Threads.numberedDaemons("ctl-watch"));
    CompletionService<Void> ended = new ExecutorCompletionService<>(threads);
    CtlCluster unused = call.cluster(); // a password comes before the requests
    try {
      Future<Void> reading = ended.submit(() -> readRequests(call, ended));
      while (!reading.isDone()) {
        ended.take().get();
      }
      reading.get();
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
      Throwables.throwIfUnchecked(e.getCause());
      throw new IllegalStateException("a watch has failed", e);
    } finally {
      threads.shutdownNow();
    }
  }

  private static Void readRequests(Invocation call, CompletionService<Void> printers)
      throws IOException, InterruptedException {
    List<WatchPrinter> watches = new ArrayList<>();
    for (Optional<ByteString> line = call.host().readLine();
        line.isPresent();
        line = call.host().readLine()) {
      List<Argument> words = GoStrings.words(line.get());
      String request = words.isEmpty() ? "" : words.get(0).text();
      if (request.equals("progress")) {
        watches.forEach(WatchPrinter::requestProgress);
      } else if (request.equals("watch") && (words.size() > 1 || !variables(call).isEmpty())) {
        WatchPrinter watch =
            start(call, call.nested(CommandPath.find(CommandNode.group("", "", COMMAND), words)));
        watches.add(watch);
        Future<Void> unused =
            printers.submit(
                () -> {
                  watch.printUntilCanceled();
                  return null;
                }); // the caller takes its result
      } else {
        call.printError("Invalid command: type 'watch KEY' or 'progress'");
      }
    }
    throw new CtlFailure(CtlFailure.BAD_INPUT, "error reading watch request line: EOF");
  }
}
