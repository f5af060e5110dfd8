package io.lodestone.cli.migrate;

import com.google.common.collect.Sets;
import io.lodestone.api.Consent;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationOptions.Hooks;
import io.lodestone.relocation.MigrationSpec;
import io.lodestone.restore.access.AccessRequest;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.SettingsLocation;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that all commands on a migration share. They complete its file. */
public final class MigrateOptions implements AccessOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private final MigrationFileOption config = new MigrationFileOption();

  @Mixin private final MigrationDirOption directory = new MigrationDirOption();

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final DestinationOptions destination = new DestinationOptions();
  @Mixin private final StrategyOptions strategy = new StrategyOptions();
  @Mixin private final AcceptOption accept = new AcceptOption();

  @Option(
      names = "--to-initial-cluster",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME=URL",
      description =
          "every member of the new cluster and its peer URL, as in etcd's --initial-cluster")
  private List<String> initialCluster = List.of();

  @Option(
      names = "--to-initial-cluster-token",
      paramLabel = "TOKEN",
      description = "same as etcd's flag; default: etcd-cluster")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--to-data-dir",
      paramLabel = "DIR",
      description = "write each new member's data directory to DIR/<name>")
  private Optional<Path> dataDir = Optional.empty();

  @Option(
      names = "--to-store-dir",
      paramLabel = "DIR",
      description = "instead, write the data directory for a lodestone store")
  private Optional<Path> storeDir = Optional.empty();

  @Option(
      names = "--to-running",
      description =
          "instead, replay everything into a running, empty destination through its API,"
              + " one transaction per revision; see --copy-users")
  private Optional<Boolean> running = Optional.empty();

  @Option(
      names = "--start-command",
      paramLabel = "COMMAND",
      description =
          "command that starts the destination on the new data directories and returns;"
              + " without it, start the destination yourself")
  private Optional<String> startCommand = Optional.empty();

  @Option(
      names = "--stop-command",
      paramLabel = "COMMAND",
      description =
          "command that stops the destination and returns; needed to seed it again, if the"
              + " source writes faster than the destination can replay or an attempt with"
              + " --late-seed fails")
  private Optional<String> stopCommand = Optional.empty();

  @Option(
      names = "--late-seed",
      description =
          "for a source that writes faster than a destination can replay: keep a local"
              + " copy, and write and start the destination only after the source is fenced;"
              + " writers wait meanwhile")
  private Optional<Boolean> lateSeed = Optional.empty();

  @Option(
      names = "--fence",
      paramLabel = "HOW",
      description =
          "how to stop writes on the source for the cutover: alarm (the default; raises a"
              + " CORRUPT alarm, which your monitoring will report), auth (revokes write"
              + " permissions from roles; root can still write, and leases still expire), hook"
              + " (runs --fence-command), or none (you stop the writers yourself)")
  private Optional<FenceKind> fence = Optional.empty();

  @Option(
      names = "--fence-command",
      paramLabel = "COMMAND",
      description = "command that stops the writers and returns")
  private Optional<String> fenceCommand = Optional.empty();

  @Option(
      names = "--unfence-command",
      paramLabel = "COMMAND",
      description = "command that lets the writers continue if the cutover is aborted")
  private Optional<String> unfenceCommand = Optional.empty();

  @Option(
      names = "--cutover-command",
      paramLabel = "COMMAND",
      description =
          "command that points the clients at the destination, for example through DNS, a"
              + " load balancer or their configuration")
  private Optional<String> cutoverCommand = Optional.empty();

  @Option(
      names = "--proxies",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "URL",
      description =
          "all Lodestone proxies that the clients use, comma-separated; they hold writes"
              + " during a cutover or rollback and are then switched; https:// uses the source's"
              + " TLS options")
  private List<String> proxies = List.of();

  @Option(
      names = "--proxy-token-file",
      paramLabel = "FILE",
      description = "file with the proxies' admin token")
  private Optional<Path> proxyTokenFile = Optional.empty();

  @Option(
      names = "--rollback-command",
      paramLabel = "COMMAND",
      description = "command that points the clients back at the source")
  private Optional<String> rollbackCommand = Optional.empty();

  @Option(
      names = {"--keep-rollback", "--keep-way-back"},
      description =
          "keep running after the cutover and record the destination's writes, so that"
              + " 'migrate rollback' loses nothing; ends with 'migrate rollback' or 'migrate finish'")
  private Optional<Boolean> keepWayBack = Optional.empty();

  @Option(
      names = {"--timeout", "--patience"},
      paramLabel = "TIME",
      description =
          "how long to wait for the destination to start or come back, and for each"
              + " command; default: 10m")
  private Optional<Duration> timeout = Optional.empty();

  @Option(
      names = {"--poll-interval", "--look-interval"},
      paramLabel = "TIME",
      description =
          "how often to poll leases and compactions, which a watch does not report; default: 1s")
  private Optional<Duration> pollInterval = Optional.empty();

  @Option(
      names = "--lease-grace",
      paramLabel = "TIME",
      description =
          "after the cutover, how long leases are kept alive for clients that are still switching; default: 30s")
  private Optional<Duration> leaseGrace = Optional.empty();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "address on which 'migrate run' serves /metrics for Prometheus; port 0 picks a"
              + " free port; default: off")
  private Optional<InetSocketAddress> listen = Optional.empty();

  private final Optional<Path> defaultFile;
  private Optional<ConfiguredMigration> migration = Optional.empty();

  /** Takes {@code migration.yaml} of the working directory, unless the options name a migration. */
  MigrateOptions() {
    this(Optional.of(MigrationFileOption.DEFAULT_FILE));
  }

  MigrateOptions(Optional<Path> defaultFile) {
    this.defaultFile = defaultFile;
  }

  /** Reads a settings file for another program than the migration's commands. */
  public static MigrationOptions read(Path file) {
    return read(
        file,
        new AccessResolver(
            SettingsLocation.here(),
            AccessRequest.selectingNothing(RepositoryRequest.NONE),
            note -> LoggerFactory.getLogger(MigrateOptions.class).atInfo().log(note)));
  }

  static MigrationOptions read(Path file, AccessResolver access) {
    MigrationSpec spec = MigrationSpec.read(file, group -> group.text("output"));
    return new ConfiguredMigration(spec, access, Optional.of(file)).builder().options();
  }

  @Override
  public void complete(AccessResolver access) {
    boolean namesMigration =
        directory.given().isPresent()
            || source.namesTarget()
            || !destination.given().endpoints().isEmpty();
    Optional<Path> otherwise = defaultFile.filter(any -> !namesMigration);
    MigrationSpec inFile = config.read(command, otherwise);
    MigrationSpec spec = over(inFile);
    // A command on the command line is meant for the working directory.
    boolean commandsAreInFile =
        spec.hooks().equals(inFile.hooks())
            && spec.machines().retireCommand().equals(inFile.machines().retireCommand());
    migration =
        Optional.of(
            new ConfiguredMigration(
                spec, access, config.find(otherwise).filter(any -> commandsAreInFile)));
  }

  ConfiguredMigration migration() {
    return migration.orElseThrow();
  }

  /**
   * Returns a builder with these settings. Fails with a usage error if they do not fit together.
   */
  MigrationBuilder builder() {
    return migration().builder();
  }

  /** Returns the harms that the options and the file accept. */
  Consent consent() {
    return migration().spec().run().accept();
  }

  private MigrationSpec over(MigrationSpec file) {
    return new MigrationSpec(
        source.given().or(file.source()),
        over(file.destination()),
        strategy.method(file.method(), lateSeed, running),
        over(file.hooks()),
        strategy.machines(file.machines()),
        over(file.cutover()),
        over(file.run()));
  }

  private MigrationSpec.Destination over(MigrationSpec.Destination file) {
    return new MigrationSpec.Destination(
        destination.given().or(file.access()),
        strategy.peerTls().or(file.peerTls()),
        initialCluster.isEmpty() ? file.initialCluster() : initialCluster,
        token.or(file::token),
        dataDir.or(file::dataDir),
        storeDir.or(file::storeDir));
  }

  private Hooks over(Hooks file) {
    return new Hooks(
        startCommand.or(file::start),
        stopCommand.or(file::stop),
        fenceCommand.or(file::fence),
        unfenceCommand.or(file::unfence),
        cutoverCommand.or(file::cutover),
        rollbackCommand.or(file::rollback));
  }

  private MigrationSpec.Cutover over(MigrationSpec.Cutover file) {
    return new MigrationSpec.Cutover(
        fence.or(file::fence),
        proxies.isEmpty() ? file.proxies() : proxies,
        proxyTokenFile.or(file::proxyTokenFile),
        keepWayBack.or(file::keepRollback),
        leaseGrace.or(file::leaseGrace),
        file.whenSteady());
  }

  private MigrationSpec.Run over(MigrationSpec.Run file) {
    return new MigrationSpec.Run(
        directory.given().or(file::directory),
        timeout.or(file::timeout),
        pollInterval.or(file::pollInterval),
        listen.or(file::listen),
        new Consent(Sets.union(accept.consent().accepted(), file.accept().accepted())));
  }
}
