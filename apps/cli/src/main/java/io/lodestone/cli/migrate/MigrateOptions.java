package io.lodestone.cli.migrate;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.option.SettingsFile;
import io.lodestone.cli.option.SshOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationSettings;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.access.AccessRequest;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.SettingsLocation;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that all commands on a migration share, and the keys of {@code migration.yaml}. The
 * plain values are the {@link MigrationSettings}; {@link ConfiguredMigration} makes the job's parts
 * of the others.
 */
public final class MigrateOptions implements AccessOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Spec private CommandSpec shared;

  @Mixin private final MigrationFileOption config = new MigrationFileOption();
  @Mixin final MigrationDirOption directory = new MigrationDirOption();
  @Mixin final ClusterOptions source = new ClusterOptions();
  @Mixin final DestinationOptions destination = new DestinationOptions();

  @Option(
      names = "--to-initial-cluster",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME=URL",
      description =
          "every member of the new cluster and its peer URL, as in etcd's --initial-cluster")
  List<String> initialCluster = List.of();

  @Option(
      names = "--to-initial-cluster-token",
      paramLabel = "TOKEN",
      description = "same as etcd's flag; default: etcd-cluster")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--to-data-dir",
      paramLabel = "DIR",
      description = "write each new member's data directory to DIR/<name>")
  Optional<Path> dataDir = Optional.empty();

  @Option(
      names = "--to-store-dir",
      paramLabel = "DIR",
      description = "instead, write the data directory for a lodestone store")
  Optional<Path> storeDir = Optional.empty();

  @Mixin final MigrationSettings values = new MigrationSettings();

  @Option(
      names = "--to-peer-cacert",
      paramLabel = "FILE",
      description =
          "for --by-log and --by-members: the CA of the new members' peer ports; default: --to-cacert")
  private Optional<Path> peerCa = Optional.empty();

  @Option(
      names = "--to-peer-cert",
      paramLabel = "FILE",
      description = "the client certificate for those ports; default: --to-cert")
  private Optional<Path> peerCertificate = Optional.empty();

  @Option(
      names = "--to-peer-key",
      paramLabel = "FILE",
      description = "its private key; default: --to-key")
  private Optional<Path> peerKey = Optional.empty();

  @Option(
      names = "--hosts",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "[USER@]HOST",
      description =
          "instead of --start-command: the new members' hosts, in the order of"
              + " --to-initial-cluster; their data is copied there over ssh, and their systemd"
              + " units are started; with --by-members and --source-hosts, they are also configured, and API servers and backup agents are moved")
  List<String> hosts = List.of();

  @Option(
      names = "--source-hosts",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "[USER@]HOST",
      description =
          "the last step: stop and disable the old members' systemd units on these hosts,"
              + " over ssh; their data stays")
  List<String> sourceHosts = List.of();

  @Option(
      names = "--installation",
      paramLabel = "UNIT",
      description =
          "the old members' unit or container, if their machines have several; with --by-log and --hosts, the new members are set up with its settings")
  Optional<String> installation = Optional.empty();

  @Mixin final SshOptions ssh = new SshOptions();

  @Option(
      names = "--proxies",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "URL",
      description =
          "all Lodestone proxies that the clients use, comma-separated; they hold writes"
              + " during a cutover or rollback and are then switched; https:// uses the source's"
              + " TLS options")
  List<String> proxies = List.of();

  @Option(
      names = "--proxy-token-file",
      paramLabel = "FILE",
      description = "file with the proxies' admin token")
  Optional<Path> proxyTokenFile = Optional.empty();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "address on which 'migrate run' serves /metrics for Prometheus; port 0 picks a"
              + " free port; default: off")
  Optional<InetSocketAddress> listen = Optional.empty();

  @Mixin private final AcceptOption accept = new AcceptOption();

  private final Optional<Path> defaultFile;
  private Map<String, Object> inFile = Map.of();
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
    CommandSpec run = CommandSpec.forAnnotatedObject(new MigrateRunCommand());
    MigrateOptions options = CommandAccess.partsOf(run, MigrateOptions.class).get(0);
    options.complete(Optional.of(file), access);
    return options.builder().options();
  }

  @Override
  public void complete(AccessResolver access) {
    boolean namesMigration =
        directory.given().isPresent()
            || source.namesTarget()
            || !destination.given().endpoints().isEmpty();
    complete(config.find(defaultFile.filter(any -> !namesMigration)), access);
  }

  private void complete(Optional<Path> file, AccessResolver access) {
    inFile = file.map(path -> MigrationFileOption.read(path, command)).orElse(Map.of());
    // A command on the command line is meant for the working directory.
    boolean commandsAreInFile =
        given().entrySet().stream()
            .filter(setting -> setting.getKey().matches("(?!remote).*-command"))
            .allMatch(setting -> setting.getValue().equals(inFile.get(setting.getKey())));
    migration =
        Optional.of(new ConfiguredMigration(this, access, file.filter(any -> commandsAreInFile)));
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
    Set<Harm.Kind> kinds = new HashSet<>(accept.consent().accepted());
    if (inFile.get("accept") instanceof List<?> saved) {
      saved.forEach(kind -> kinds.add((Harm.Kind) kind));
    }
    return new Consent(kinds);
  }

  /** Parses the new members. Fails with a hint if they are malformed. */
  ClusterSpec cluster() {
    return InitialCluster.parse(token.orElse("etcd-cluster"), initialCluster);
  }

  /** Returns none if the options name none. */
  List<MemberSpec> members() {
    return initialCluster.isEmpty() ? List.of() : cluster().members();
  }

  ClusterAccess.Tls peerTls() {
    return ClusterAccess.Tls.of(peerCa, peerCertificate, peerKey);
  }

  /** Whether the migration itself configures the new machines, and moves what it knows. */
  boolean changesMachines() {
    return !hosts.isEmpty() && (values.byMembers() || (values.byLog() && installation.isPresent()));
  }

  /** Returns a sentence for each option that has no effect. */
  List<String> warnings() {
    return UnusedOptions.of(given(), values.fence());
  }

  /** Returns the settings that were given, for a migration from this source, without passwords. */
  Map<String, Object> toSettings(ClusterAccess from) {
    Map<String, Object> settings = from.toSettings();
    destination.given().toSettings().forEach((name, value) -> settings.put("to-" + name, value));
    settings.putAll(given());
    settings.computeIfPresent(
        "accept", (name, typed) -> consent().accepted().stream().sorted().toList());
    return settings;
  }

  /** Returns the values from the command line and the file, except how to reach the clusters. */
  private Map<String, Object> given() {
    Map<String, Object> given = new LinkedHashMap<>();
    for (OptionSpec declared : shared.options()) {
      OptionSpec option = command.findOption(declared.longestName());
      String name = SettingsFile.key(option);
      if (SettingsFile.isPlainSetting(option)
          && (inFile.containsKey(name) || !option.originalStringValues().isEmpty())) {
        Object value = option.getValue();
        given.put(name, value instanceof Optional<?> present ? present.orElseThrow() : value);
      }
    }
    return given;
  }
}
