package io.lodestone.cli.console;

import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.cli.migrate.MigrateOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.RepositoryOrSnapshotOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.console.Console;
import io.lodestone.console.config.ClusterConfig;
import io.lodestone.console.config.ClusterConfig.BackupConfig;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.console.config.ConsoleConfigFile;
import io.lodestone.restore.access.AgentVariables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Implements {@code console}, which serves clusters, keys, backups and migrations to a browser. */
@Command(
    name = "console",
    mixinStandardHelpOptions = true,
    description = {
      "Serves a web console for clusters, keys, backups and migrations, including"
          + " their history.",
      "Prints a one-time login link unless the settings define users or an identity"
          + " provider. Listens on loopback by",
      "default. Runs until it is stopped (SIGTERM)."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone console",
      "  lodestone console --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379 --repository s3://backups/prod",
      "  lodestone console --config /etc/lodestone/agent.yaml"
    })
public final class ConsoleCommand implements Callable<Ending> {
  /** The options that may stand beside {@code --config}. */
  private static final Set<String> OF_THE_PROCESS =
      Set.of("--config", "--listen", "--audit-log", "--output");

  @Spec private CommandSpec command;

  @ParentCommand private Program program;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "an agent's settings file; shows all its clusters, and reads users and TLS from"
              + " 'console' (see docs/guides/console.md)")
  private Optional<Path> configFile = Optional.empty();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "address to listen on; port 0 picks a free port; default: 127.0.0.1:9380")
  private Optional<InetSocketAddress> listen = Optional.empty();

  @Option(
      names = "--audit-log",
      paramLabel = "FILE",
      description =
          "file in which every change is recorded; default:"
              + " ~/.local/state/lodestone/console-audit.jsonl")
  private Optional<Path> auditLog = Optional.empty();

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOrSnapshotOption.HELP)
  private Optional<String> repository = Optional.empty();

  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "kubeconfig of the API server through which Kubernetes objects are restored")
  private Optional<Path> kubeconfig = Optional.empty();

  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    ConsoleConfig read = configFile.isPresent() ? readFile(configFile.get()) : ofOptions();
    ConsoleConfig config =
        read.withListen(listen.orElse(read.listen()))
            .withAuditLog(auditLog.orElse(read.auditLog()));
    CountDownLatch stopped = new CountDownLatch(1);
    program.shutdown().onStop(stopped::countDown);
    ConsoleLinkPrinter printer = new ConsoleLinkPrinter(output);
    try (Console console = Console.start(config, Console.POLL_INTERVAL, printer)) {
      if (!config.login().isByLink()) {
        printer.accept(console.url());
      }
      stopped.await();
      return Ending.COMPLETE;
    }
  }

  private ConsoleConfig readFile(Path file) {
    for (OptionSpec given : command.commandLine().getParseResult().matchedOptions()) {
      if (!OF_THE_PROCESS.contains(given.longestName())) {
        throw new ParameterException(
            command.commandLine(),
            given.longestName()
                + " cannot be used with --config, which has its own settings for each cluster");
      }
    }
    return new ConsoleConfigFile(
            file,
            AgentVariables.beside(file, program.access().environment()).applyToProcess(),
            MigrateOptions::read)
        .read();
  }

  private ConsoleConfig ofOptions() throws IOException {
    Optional<BackupConfig> backup = Optional.empty();
    if (repository.isPresent()) {
      RepositorySettings settings =
          new RepositorySettings(repository.get(), Optional.empty(), keyset.cipher());
      backup =
          Optional.of(
              new BackupConfig(
                  settings,
                  keyset.address(),
                  Optional.empty(),
                  Optional.empty(),
                  archives::applyTo));
    }
    return ConsoleConfig.of(
        List.of(ClusterConfig.of("etcd", cluster.toClientOptions(), backup, kubeconfig)),
        System.getenv());
  }
}
