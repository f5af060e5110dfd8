package io.lodestone.cli.migrate;

import com.google.protobuf.ByteString;
import io.lodestone.api.Outcome;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.SettingsFileOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.ClusterSide;
import io.lodestone.migrate.copy.KeyCopy;
import io.lodestone.migrate.copy.KeyCopyOptions;
import io.lodestone.migrate.copy.KeyCopyReport;
import io.lodestone.migrate.copy.KeyMapping;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/**
 * Implements {@code migrate copy}, which copies keys into a cluster that may have other data, and
 * keeps the copy up to date.
 */
@Command(
    name = "copy",
    mixinStandardHelpOptions = true,
    description = {
      "Copies keys into a cluster that may hold other data, and keeps them in sync"
          + " until it is stopped.",
      "Values and leases are copied, but revisions are not. Keys that no longer exist"
          + " at the source are deleted",
      "under --to-prefix. You can stop or kill it and restart it anywhere: the"
          + " destination stores a",
      "checkpoint, and accepts writes only from the newest run."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate copy --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379 \\",
      "      --prefix /app/ --to-prefix /copies/app/",
      "  lodestone migrate copy --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379 --prefix /app/ --once"
    })
public final class MigrateCopyCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @ParentCommand private MigrateCommand parent;

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final DestinationOptions destination = new DestinationOptions();
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Mixin
  @SuppressWarnings("UnusedVariable") // it sets the other options
  private final SettingsFileOption config = new SettingsFileOption();

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "copy the keys with this prefix; default: all keys")
  private ByteString prefix = ByteString.EMPTY;

  @Option(
      names = "--to-prefix",
      paramLabel = "P",
      description = "the prefix to use at the destination; default: --prefix")
  private Optional<ByteString> toPrefix = Optional.empty();

  @Option(
      names = "--checkpoint-key",
      paramLabel = "KEY",
      description =
          "the key at the destination that holds the checkpoint; default:"
              + " lodestone/copy/CLUSTER/PREFIX")
  private Optional<ByteString> checkpointKey = Optional.empty();

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      defaultValue = "128",
      converter = Converters.Positive.class,
      description = "the destination's --max-txn-ops; default: ${DEFAULT-VALUE}")
  private long maxTxnOps;

  @Option(
      names = "--without-leases",
      description =
          "copy keys without their leases, so they stay until deleted; by default this"
              + " command keeps their leases alive")
  private boolean withoutLeases;

  @Option(
      names = "--delete-extra",
      description =
          "let the first run delete or overwrite the keys that the destination has under"
              + " --to-prefix; by default it refuses")
  private boolean deleteExtra;

  @Option(names = "--once", description = "sync once and exit")
  private boolean once;

  @Option(
      names = {"--timeout", "--patience"},
      paramLabel = "DURATION",
      description = "how long the destination may be unreachable; default: 10m")
  private Duration timeout = Duration.ofMinutes(10);

  @Override
  public Ending call() throws IOException, InterruptedException {
    KeyMapping mapping = new KeyMapping(prefix, toPrefix.orElse(prefix));
    KeyCopyOptions options =
        new KeyCopyOptions(
            source.toClientOptions().forSide(ClusterSide.SOURCE),
            DestinationOptions.toClientOptions(destination.given(), source.choice()),
            mapping,
            checkpointKey,
            (int) Math.min(maxTxnOps, Integer.MAX_VALUE),
            !withoutLeases,
            once,
            deleteExtra,
            timeout);
    try (ProgressDisplay bar = ProgressDisplay.of("copy", " revisions", 1)) {
      KeyCopy copy = new KeyCopy(options, now -> bar.at(now.revision(), now.sourceRevision()));
      parent.onStop(copy::stop);
      return Runner.of(command)
          .accepting(accept.consent())
          .run(copy, (plan, outcome) -> print(outcome, bar));
    }
  }

  private void print(Outcome<KeyCopyReport> outcome, ProgressDisplay bar) {
    bar.close();
    output.print(report(outcome.result()).shortfalls(outcome.shortfalls()));
  }

  private static Report report(KeyCopyReport report) {
    return new Report()
        .fact("revision", report.revision())
        .fact("sourceRevision", report.sourceRevision())
        .fact("puts", report.puts())
        .fact("deletes", report.deletes())
        .fact("transactions", report.transactions())
        .fact("comparisons", report.bases());
  }
}
