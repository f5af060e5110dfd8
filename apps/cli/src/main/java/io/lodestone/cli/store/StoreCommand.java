package io.lodestone.cli.store;

import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.Program;
import io.lodestone.server.StoreServer;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/**
 * Implements {@code store}, which runs a server in the foreground. etcd's own flags configure it.
 */
@Command(
    name = "store",
    description = {
      "Serves the etcd v3 API, alone or as a member of a cluster, until it is stopped (SIGTERM).",
      "Accepts etcd's flags, ETCD_* variables and configuration file."
    },
    customSynopsis = "lodestone store [FLAGS]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone store",
      "  lodestone store --data-dir /var/lib/lodestone/m1 --listen-client-urls http://0.0.0.0:2379 \\",
      "      --advertise-client-urls http://10.0.0.1:2379",
      "  lodestone store --config-file /etc/etcd.conf.yml"
    })
public final class StoreCommand implements Callable<Ending> {

  private static final String WARM_UP = "LODESTONE_WARM_UP";

  @Spec private CommandSpec command;

  @ParentCommand private Program program;

  @Option(
      names = {"-h", "--help", "--help-all"},
      description = "show this help and every flag")
  private boolean help;

  @Option(names = "--version", description = "show the version")
  private boolean version;

  /** etcd's flags, which the server reads itself. */
  @Unmatched private List<String> flags = new ArrayList<>();

  @Override
  public Ending call() throws IOException {
    if (help) {
      printHelp(command.commandLine().getOut());
      return Ending.COMPLETE;
    }
    if (version) {
      command.root().commandLine().printVersionHelp(command.commandLine().getOut());
      return Ending.COMPLETE;
    }
    endOnLostThread();
    StoreConfig config = StoreConfig.read(flags, System.getenv());
    boolean warmUp = wantsWarmUp();
    StoreLogging.use(config.log());
    Thread starter = Thread.currentThread();
    program.shutdown().onStop(starter::interrupt);
    try (StoreServer server = StoreServer.start(config);
        HeapSizer sizer = new HeapSizer()) {
      sizer.start();
      if (warmUp) {
        server.warmUp();
      }
      CountDownLatch stop = new CountDownLatch(1);
      program.shutdown().onStop(stop::countDown);
      CompletableFuture<Void> ended = server.ended();
      var unused = ended.whenComplete((nothing, failure) -> stop.countDown());
      stop.await();
      if (ended.isCompletedExceptionally()) {
        return Ending.FAILED;
      }
    } catch (InterruptedIOException | ClosedByInterruptException | InterruptedException e) {
      log().atInfo().log("stopped during startup");
    }
    return Ending.COMPLETE;
  }

  /** Makes the process end if one of its threads fails. */
  public static void endOnLostThread() {
    Thread.setDefaultUncaughtExceptionHandler(StoreCommand::end);
  }

  private static boolean wantsWarmUp() {
    String value = System.getenv().getOrDefault(WARM_UP, "");
    return value.isEmpty()
        || Booleans.parse(value)
            .orElseThrow(
                () ->
                    new InvalidConfigException(
                        "invalid value \"" + value + "\" for " + WARM_UP, "use true or false"));
  }

  /**
   * Ends the process at once, as if killed, since a store that has lost a thread must not continue.
   */
  private static void end(Thread thread, Throwable failure) {
    log()
        .atError()
        .setCause(failure)
        .addKeyValue("thread", thread.getName())
        .log("the store is shutting down");
    Runtime.getRuntime().halt(ExitCodes.FAILED);
  }

  private void printHelp(PrintWriter out) {
    out.println(command.commandLine().getUsageMessage());
    out.println("Flags:");
    for (StoreConfig.FlagHelp flag : StoreConfig.help()) {
      String fallback = flag.fallback().isEmpty() ? "" : " (default: " + flag.fallback() + ")";
      out.printf(
          Locale.ROOT, "  %s %s%n      %s%s%n", flag.name(), flag.takes(), flag.help(), fallback);
    }
    out.println();
    out.println("A new store warms up the JVM while it is idle, unless " + WARM_UP + "=false.");
    out.println();
    out.println("Accepted but ignored: " + String.join(" ", StoreConfig.pointless()));
  }

  /** Not a field, since {@code --help} loads this class and should not start the logging. */
  private static Logger log() {
    return LoggerFactory.getLogger(StoreCommand.class);
  }
}
