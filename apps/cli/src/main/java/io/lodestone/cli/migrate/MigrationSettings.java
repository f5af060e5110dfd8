package io.lodestone.cli.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.setup.LocalCluster;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.SettingsFileOption;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSide;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.metrics.MetricsServer;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationDirectory;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationOptions.Hooks;
import io.lodestone.migrate.ProxyFleet;
import io.lodestone.migrate.metrics.MigrationPages;
import io.lodestone.migrate.plan.MethodChoice;
import io.lodestone.relocation.Hosts;
import io.lodestone.relocation.Layout;
import io.lodestone.relocation.LayoutFinder;
import io.lodestone.relocation.SshMachines;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that all commands on a migration share. */
public final class MigrationSettings {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin
  @SuppressWarnings("UnusedVariable") // it sets the other options
  private final SettingsFileOption config = new SettingsFileOption();

  @Mixin private final MigrationDirOption directory = new MigrationDirOption();
  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final DestinationOptions destination = new DestinationOptions();
  @Mixin private final StrategyOptions strategy = new StrategyOptions();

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
      defaultValue = "etcd-cluster",
      description = "same as etcd's flag; default: etcd-cluster")
  private String token = "etcd-cluster";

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
              + " one transaction per revision; users and roles are copied only with --copy-users")
  private boolean running;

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
  private boolean lateSeed;

  @Option(
      names = "--fence",
      paramLabel = "HOW",
      description =
          "how to stop writes on the source for the cutover: alarm (the default; raises a"
              + " CORRUPT alarm, which your monitoring will report), auth (revokes write"
              + " permissions from roles; root can still write, and leases still expire), hook"
              + " (runs --fence-command), or none (you stop the writers yourself)")
  private FenceKind fence = MigrationBuilder.DEFAULT_FENCE;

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
  private boolean keepWayBack;

  @Option(
      names = {"--timeout", "--patience"},
      paramLabel = "TIME",
      description =
          "how long to wait for the destination to start or come back, and for each"
              + " command; default: 10m")
  private Duration timeout = MigrationBuilder.DEFAULT_TIMEOUT;

  @Option(
      names = {"--poll-interval", "--look-interval"},
      paramLabel = "TIME",
      description =
          "how often to poll leases and compactions, which a watch does not report; default: 1s")
  private Duration pollInterval = MigrationBuilder.DEFAULT_POLL_INTERVAL;

  @Option(
      names = "--lease-grace",
      paramLabel = "TIME",
      description =
          "after the cutover, how long leases are kept alive for clients that are still switching; default: 30s")
  private Duration leaseGrace = MigrationBuilder.DEFAULT_LEASE_GRACE;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "address on which 'migrate run' serves /metrics for Prometheus; port 0 picks a"
              + " free port; default: off")
  private Optional<InetSocketAddress> listen = Optional.empty();

  /** Reads a settings file as {@code migrate run --config} does. */
  public static MigrationOptions read(Path file) {
    try {
      return parse(List.of("--config", file.toString())).builder().options();
    } catch (ParameterException | IOException e) {
      if (e.getCause() instanceof InvalidConfigException mistakes) {
        throw mistakes;
      }
      throw new InvalidConfigException(
          e.getMessage(), "check it with: lodestone migrate plan --config " + file, e);
    }
  }

  /** The settings among the options of a command that only accepts those of {@code migrate run}. */
  static MigrationSettings givenTo(CommandLine.ParseResult given) {
    List<String> arguments = new ArrayList<>();
    for (CommandLine.Model.OptionSpec option : given.matchedOptionsSet()) {
      if (option.hidden() && !option.inherited()) {
        List<String> values =
            option.typeInfo().isBoolean()
                ? List.of(option.<Boolean>getValue().toString())
                : option.originalStringValues();
        values.forEach(value -> arguments.add(option.longestName() + "=" + value));
      }
    }
    return parse(arguments);
  }

  private static MigrationSettings parse(List<String> arguments) {
    MigrationSettings settings = new MigrationSettings();
    CommandLine line = new CommandLine(new MigrateRunCommand(settings));
    line.setCaseInsensitiveEnumValuesAllowed(true)
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true);
    Converters.register(line, line.getErr());
    line.parseArgs(arguments.toArray(String[]::new));
    return settings;
  }

  /** Serves the migration's metrics if that is requested. */
  Optional<MetricsServer> openMetricsPort() {
    return listen.map(
        at ->
            MigrationPages.serve(
                at.getHostString(),
                at.getPort(),
                "--listen",
                new MigrationDirectory(directory.path())));
  }

  /** Returns a builder with these options. Fails with a usage error if they do not fit together. */
  MigrationBuilder builder() throws IOException {
    ClientOptions to = destination();
    MigrationBuilder migration =
        Migration.builder(source(), to)
            .directory(directory.path())
            .fence(fence)
            .hooks(
                new Hooks(
                    startCommand,
                    stopCommand,
                    fenceCommand,
                    unfenceCommand,
                    cutoverCommand,
                    rollbackCommand))
            .timeout(timeout)
            .pollInterval(pollInterval)
            .leaseGrace(leaseGrace);
    requireConsistentFlags();
    List<MemberSpec> members = newMembers();
    requireOneForEachMember(members.size(), to.endpoints().size());
    strategy.applyTo(migration, members, to.tls());
    strategy.applyRetirement(migration, to);
    if (strategy.changesMachines()) {
      migration.machines(
          new SshMachines(
              strategy.layout(source(), members, to.endpoints()),
              strategy.connect(timeout),
              Scheduler.system()));
      if (strategy.replacesMembers()) {
        // This cutover stops no writer, so it need not wait for a request.
        migration.cutoverWhenSteady();
      }
    }
    dataDir.ifPresent(
        parent -> migration.toDataDir(parent, InitialCluster.parse(token, initialCluster)));
    storeDir.ifPresent(migration::toStoreDir);
    if (running) {
      migration.toRunning();
    }
    if (lateSeed) {
      migration.lateSeed();
    }
    if (keepWayBack) {
      migration.keepRollback();
    }
    proxies().ifPresent(migration::proxies);
    return migration;
  }

  List<MemberSpec> newMembers() {
    return initialCluster.isEmpty()
        ? List.of()
        : InitialCluster.parse(token, initialCluster).members();
  }

  /** Inspects both sides, and drafts the settings. With only the new hosts, it finds all else. */
  MigrationDraft draft(Path folder) throws IOException, InterruptedException {
    CommandLine.ParseResult given = command.commandLine().getParseResult();
    if (given.hasMatchedOption("--to-endpoints") && !strategy.changesMachines()) {
      return new MigrationDraft(command, source(), destination(), chooseMethod(), folder);
    }
    if (strategy.hosts() == 0) {
      throw misuse("name the new machines with --hosts, or the destination with --to-endpoints");
    }
    ClientOptions member =
        given.hasMatchedOption("--endpoints") ? source() : source.toClientOptions(localMember());
    try (Hosts hosts = strategy.connect(timeout)) {
      LayoutFinder finder = new LayoutFinder(member, strategy.installation(), hosts);
      Layout layout = strategy.findLayout(finder);
      return new MigrationDraft(command, layout, finder.defaults(layout, folder));
    }
  }

  private ClientOptions localMember() throws IOException, InterruptedException {
    try {
      return LocalCluster.find(Machine.local(), strategy.installation()).member();
    } catch (LodestoneException e) {
      if (e.remedies().contains(RecoveryRemedy.NAME_INSTALLATION)) {
        throw e;
      }
      throw new InvalidConfigException(
          e.getMessage(),
          "run this as root on a member's machine, or give --endpoints and its TLS options",
          e);
    }
  }

  private MethodChoice chooseMethod() throws IOException, InterruptedException {
    boolean allowsLateSeed = fence != FenceKind.AUTH && strategy.hosts() == 0;
    MethodChoice choice = MethodChoice.inspect(source(), destination(), newMembers());
    return allowsLateSeed ? choice : choice.withoutLateSeed();
  }

  ClientOptions source() throws IOException {
    return source.toClientOptions().forSide(ClusterSide.SOURCE);
  }

  ClientOptions destination() throws IOException {
    return destination.toClientOptions(source);
  }

  /** One sentence for each option that has no effect. */
  List<String> unusedOptions() {
    return UnusedOptions.of(command, fence);
  }

  private Optional<ProxyFleet> proxies() throws IOException {
    if (proxies.isEmpty() != proxyTokenFile.isEmpty()) {
      throw misuse("--proxies and --proxy-token-file must be used together");
    }
    if (proxies.isEmpty()) {
      return Optional.empty();
    }
    String token = TextFile.secret(proxyTokenFile.get(), proxyTokenFile.get().toString());
    return Optional.of(new ProxyFleet(source.toClientOptions("--proxies", proxies), token));
  }

  private void requireConsistentFlags() {
    if (Stream.of(dataDir.isPresent(), storeDir.isPresent(), running, strategy.replacesMembers())
            .filter(is -> is)
            .count()
        != 1) {
      throw misuse(
          "a migration needs one destination: --to-data-dir, --to-store-dir, --to-running or --by-members");
    }
    if (fence == FenceKind.HOOK && (fenceCommand.isEmpty() || unfenceCommand.isEmpty())) {
      throw misuse("--fence hook needs --fence-command and --unfence-command");
    }
    if (strategy.needsEarlySeed() && (dataDir.isEmpty() || lateSeed)) {
      throw misuse("--by-log and --hosts need --to-data-dir, and cannot be used with --late-seed");
    }
    if (strategy.changesMachines() && !strategy.hasSourceHosts()) {
      throw misuse(
          (strategy.replacesMembers() ? "--by-members" : "--installation")
              + " with --hosts needs the old members' machines in --source-hosts");
    }
    if (strategy.hosts() > 0 && (startCommand.isPresent() || stopCommand.isPresent())) {
      throw misuse("--hosts cannot be used with --start-command or --stop-command");
    }
    if (lateSeed && (running || strategy.replacesMembers())) {
      throw misuse("--late-seed needs --to-data-dir or --to-store-dir");
    }
    if (lateSeed && fence == FenceKind.AUTH) {
      throw misuse(
          "--late-seed copies users and roles, so it needs a fence that does not change them");
    }
    if (dataDir.isPresent() && initialCluster.isEmpty()) {
      throw misuse(
          "--to-data-dir needs the new members: --to-initial-cluster m1=http://10.0.0.1:2380,m2=...");
    }
  }

  private void requireOneForEachMember(int members, int endpoints) {
    if (strategy.replacesMembers() && members != endpoints) {
      throw misuse(
          "--by-members needs the new members in --to-initial-cluster, and one endpoint"
              + " for each in --to-endpoints, in the same order");
    }
    if (strategy.changesMachines() && members != endpoints) {
      throw misuse("--to-endpoints needs one endpoint for each member of --to-initial-cluster");
    }
    if (strategy.hosts() > 0 && strategy.hosts() != members) {
      throw misuse(
          "--hosts needs one host for each member of --to-initial-cluster, in the same order");
    }
  }

  private ParameterException misuse(String what) {
    return new ParameterException(command.commandLine(), what);
  }

  /**
   * Returns the data directories that the migration writes, unless it delivers them to the hosts
   * itself.
   */
  List<Path> seedDirectories() {
    if (strategy.hosts() > 0) {
      return List.of();
    }
    if (dataDir.isEmpty()) {
      return storeDir.stream().toList();
    }
    return InitialCluster.parse(token, initialCluster).members().stream()
        .map(member -> dataDir.get().resolve(member.name()))
        .toList();
  }
}
