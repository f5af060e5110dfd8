package io.lodestone.console.config;

import io.lodestone.backup.config.AgentConfig;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.console.config.ClusterConfig.BackupConfig;
import io.lodestone.console.config.ClusterConfig.KubernetesConfig;
import io.lodestone.console.config.ClusterConfig.MigrationConfig;
import io.lodestone.console.config.ConsoleConfig.ServerCertificate;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.ListenAddress;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads an agent's settings file for the console. Makes no connections. Immutable. */
public final class ConsoleConfigFile {
  private final Path path;
  private final Map<String, String> environment;
  private final AgentConfigFile agentFile;
  private final Function<Path, MigrationOptions> migrations;

  /**
   * @param migrations reads the settings file of a migration
   */
  public ConsoleConfigFile(
      Path path, Map<String, String> environment, Function<Path, MigrationOptions> migrations) {
    this.path = path;
    this.environment = Map.copyOf(environment);
    this.agentFile = new AgentConfigFile(path, environment);
    this.migrations = migrations;
  }

  /** Reads the settings. Fails with all mistakes, each with its line and column. */
  public ConsoleConfig read() {
    SettingsErrors mistakes = new SettingsErrors(path);
    SettingsGroup root = SettingsGroup.of(new YamlFile(path), mistakes);
    AgentConfig agent = agentFile.read(root, mistakes);
    SettingsGroup console = root.group("console");
    Optional<URI> url = console.value("url", LoginConfigReader::url);
    if (url.filter(known -> !known.getPath().matches("/?")).isPresent()) {
      console.mistake(
          "url",
          "the console cannot be served under a path",
          "give it a host or a port of its own");
    }
    ConsoleConfig config =
        new ConsoleConfig(
            console.value("listen", ListenAddress::parse).orElse(ConsoleConfig.DEFAULT_LISTEN),
            url,
            certificate(console),
            new TrustedProxies(console.list("trusted-proxies", TrustedProxies.Network::parse)),
            new LoginConfigReader(agentFile).read(console),
            console
                .value("audit-log", FilePaths::parse)
                .orElseGet(() -> ConsoleConfig.defaultAuditLog(environment)),
            agent.spoolDirectory(),
            clusters(root, agent, console.group("clusters")));
    console.checkNames();
    mistakes.check();
    return config;
  }

  private static Optional<ServerCertificate> certificate(SettingsGroup console) {
    Optional<Path> certificate = console.value("cert", FilePaths::parse);
    Optional<Path> key = console.value("key", FilePaths::parse);
    if (console.has("cert") != console.has("key")) {
      console.mistake("cert and key must be set together", "set both PEM files, or neither");
    }
    return certificate.flatMap(file -> key.map(keyFile -> new ServerCertificate(file, keyFile)));
  }

  /** The agent's clusters, then those that only the console has. */
  private List<ClusterConfig> clusters(
      SettingsGroup root, AgentConfig agent, SettingsGroup additions) {
    Set<String> backedUp = AgentSettings.sections(root).keySet();
    List<ClusterConfig> clusters = new ArrayList<>();
    for (ClusterSettings settings : agent.clusters()) {
      SettingsGroup added = additions.group(settings.name());
      Optional<BackupConfig> backup = Optional.of(backup(settings));
      clusters.add(
          cluster(settings.name(), settings.source(), settings.quotaBytes(), backup, added));
    }
    for (String name : additions.names()) {
      if (!backedUp.contains(name)) {
        clusterWithoutBackup(name, additions.group(name)).ifPresent(clusters::add);
      }
    }
    return clusters;
  }

  private Optional<ClusterConfig> clusterWithoutBackup(String name, SettingsGroup section) {
    AgentConfigFile.checkName(name, section);
    if (!section.has("source")) {
      section.mistake(
          "'" + name + "' is not listed under 'clusters' and has no source",
          "correct the name, or write source: {endpoints: [host:2379]}");
      return Optional.empty();
    }
    return agentFile
        .source(section.group("source"))
        .map(
            source ->
                cluster(name, source, ClusterConfig.ETCD_QUOTA_BYTES, Optional.empty(), section));
  }

  private BackupConfig backup(ClusterSettings settings) {
    return new BackupConfig(
        settings.repository(),
        AgentSettings.read(path).cluster(Optional.of(settings.name())).keyset(),
        settings.prefix(),
        settings.keep(),
        UnaryOperator.identity(),
        Optional.of(settings.name()),
        settings.etcdBinary(),
        ClusterValues.limits(settings));
  }

  private ClusterConfig cluster(
      String name,
      ClientOptions source,
      long quotaBytes,
      Optional<BackupConfig> backup,
      SettingsGroup section) {
    ClusterConfig cluster =
        new ClusterConfig(
            name,
            source,
            quotaBytes,
            backup,
            section.list("replicas", text -> Endpoint.parse(text, source.tls())),
            section.value("migration", this::migration),
            kubernetes(section));
    section.checkNames();
    return cluster;
  }

  private MigrationConfig migration(String text) {
    Path file = FilePaths.parse(text);
    return new MigrationConfig(file, migrations.apply(file));
  }

  private static KubernetesConfig kubernetes(SettingsGroup section) {
    EncryptionConfiguration encryption =
        section
            .value(
                "encryption-provider-config",
                text -> EncryptionConfiguration.read(FilePaths.parse(text)))
            .orElse(EncryptionConfiguration.NONE);
    return new KubernetesConfig(
        section.value("etcd-prefix", KeyLayout::new).orElse(KeyLayout.DEFAULT),
        new StorageCodec(encryption),
        section.value("kubeconfig", FilePaths::parse));
  }
}
