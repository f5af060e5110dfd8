package io.lodestone.cli.demo;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.lodestone.cli.console.ConsoleLinkPrinter;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Implements {@code demo}, which runs the {@link Demo}. */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Demonstrates a backup, a restore and a live migration on this machine, in about a minute.",
      "Backs up a busy store on a schedule: from a checkout to a local S3 server, else to a directory.",
      "Deletes everything, and restores it. Migrates a store under writes, and fails over to a replica.",
      "If stock etcd is installed, three members also lose their disks and are restored.",
      "Uses loopback and a temporary folder."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  lodestone demo", "  lodestone demo --console"})
public final class DemoCommand implements Callable<Ending> {

  @Spec private CommandSpec command;

  @Mixin private final OutputOption output = new OutputOption();

  @ParentCommand private Program program;

  @Option(
      names = "--console",
      description =
          "instead, serve the console with busy clusters, their backups, a replica and a"
              + " migration, until stopped (Ctrl+C)")
  private boolean console;

  @Override
  public Ending call() throws IOException, InterruptedException {
    // The stores run in this process, and their log would mix with the demo's output.
    Logger log = (Logger) LoggerFactory.getLogger("io.lodestone");
    Level before = log.getLevel();
    log.setLevel(Level.WARN);
    try {
      if (console) {
        CountDownLatch stopped = new CountDownLatch(1);
        program.shutdown().onStop(stopped::countDown);
        ConsoleDemo.run(
            program.getClass(),
            command.commandLine().getErr(),
            new ConsoleLinkPrinter(output),
            stopped);
        return Ending.COMPLETE;
      }
      Report report = Demo.run(program.getClass(), command.commandLine().getErr());
      if (output.isTable() && report.isTrue("equal")) {
        output.println(Demo.summary(report));
      } else {
        output.print(report);
      }
      return Ending.ofCheck(report.isTrue("equal"));
    } finally {
      log.setLevel(before);
    }
  }
}
