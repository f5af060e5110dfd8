package io.lodestone.cli.backup;

import io.lodestone.backup.FlushPolicy;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.process.Ending;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code backup run}, which backs up one cluster continuously, in the foreground. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Backs up a cluster continuously, with a lag of seconds, until it is stopped (SIGTERM).",
      "Starts with a full backup (a base). A later run resumes where the last one stopped."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup run --endpoints 10.0.0.1:2379,10.0.0.2:2379 --repository file:/backups/prod",
      "  lodestone backup run --endpoints https://etcd:2379 --cacert ca.pem --cert c.pem --key c.key \\",
      "      --keyset keyset.json --repository 's3://backups/prod?endpoint=https://s3.example.com&path-style=true'",
      "  lodestone backup run --until-caught-up --repository file:/backups/prod   # from cron"
    })
public final class BackupRunCommand implements Callable<Ending> {
  @Mixin private final BackupOptions plan = new BackupOptions();

  @Option(
      names = {"--flush-interval", "--seal-interval"},
      paramLabel = "TIME",
      description =
          "how long a change may be buffered before it is stored, for example 500ms, 1s,"
              + " 1m; default: 1s")
  private Duration sealInterval = FlushPolicy.DEFAULT.interval();

  @Option(
      names = {"--flush-size", "--seal-size"},
      paramLabel = "MIB",
      converter = Converters.Mebibytes.class,
      description =
          "store buffered changes once they reach this size, in MiB or with a unit (8 MB);"
              + " default: 8")
  private long sealSize = FlushPolicy.DEFAULT.sizeBytes();

  @Option(
      names = "--idle-interval",
      paramLabel = "TIME",
      description =
          "how often to record that an idle cluster is still unchanged, which writes one"
              + " small object; default: 10s")
  private Duration idleInterval = FlushPolicy.DEFAULT.idleInterval();

  @Option(
      names = "--hash-interval",
      paramLabel = "TIME",
      converter = Converters.OrNever.class,
      description =
          "how often to record the source's HashKV, besides at each base, or never;"
              + " 'restore drill' and 'backup verify' check against it; default: 1h")
  private Duration hashInterval = SourceHashPolicy.DEFAULT.interval().orElseThrow();

  @Option(
      names = "--hash-max-size",
      paramLabel = "MIB",
      converter = Converters.MebibytesAtMost.class,
      description =
          "skip HashKV on members with more than this many MiB in use; hashing blocks"
              + " writes for about two seconds per GiB; default: 16")
  private long hashMaxSize = SourceHashPolicy.DEFAULT.maxBytes();

  @Option(
      names = "--until-caught-up",
      description = "exit once the backup reaches the revision that the cluster had at the start")
  private boolean untilCaughtUp;

  @Override
  public Ending call() throws IOException, InterruptedException {
    Duration idle = idleInterval.compareTo(sealInterval) < 0 ? sealInterval : idleInterval;
    FlushPolicy policy =
        FlushPolicy.DEFAULT
            .every(sealInterval)
            .idle(idle)
            .atMost(sealSize)
            .hashed(new SourceHashPolicy(hashEvery(), hashMaxSize));
    return plan.run(
        backup ->
            (untilCaughtUp ? backup.untilCaughtUp() : backup).flush(policy).serveBaseRequests());
  }

  private Optional<Duration> hashEvery() {
    return Optional.of(hashInterval).filter(interval -> !interval.isZero());
  }
}
