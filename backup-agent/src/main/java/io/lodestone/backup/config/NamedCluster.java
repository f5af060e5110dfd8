package io.lodestone.backup.config;

import com.google.common.collect.Comparators;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.RetentionPolicy;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * What a command needs of a cluster in an agent's settings: how to reach it and its repository.
 * Secrets are read only when they are asked for, and the other settings not at all, so a restore
 * depends on no more than it uses. Confined to one thread.
 */
@NullMarked
public final class NamedCluster {
  private final String name;
  private final SettingsGroup group;
  private final SettingsErrors mistakes;
  private final SecretReader secrets;

  private NamedCluster(
      String name, SettingsGroup group, SettingsErrors mistakes, SecretReader secrets) {
    this.name = name;
    this.group = group;
    this.mistakes = mistakes;
    this.secrets = secrets;
  }

  /** The names of a file's clusters; at least one. */
  public static List<String> names(Path file) {
    SettingsErrors mistakes = new SettingsErrors(file);
    SettingsGroup root = SettingsGroup.of(new YamlFile(file), mistakes);
    List<String> names = root.group("clusters").names();
    if (names.isEmpty()) {
      root.mistake("clusters", "no cluster is configured", "add at least one under 'clusters'");
    }
    mistakes.check();
    return names;
  }

  /**
   * Reads one cluster of a file. Never guesses between several.
   *
   * @param wanted its name; empty if the file has only one
   */
  public static NamedCluster read(
      Path file, Optional<String> wanted, Map<String, String> environment) {
    List<String> names = names(file);
    if (wanted.map(one -> !names.contains(one)).orElse(names.size() > 1)) {
      throw new InvalidConfigException(
          file + wanted.map(one -> " has no cluster " + one).orElse(" has several clusters"),
          "choose one of " + String.join(", ", names));
    }
    String name = wanted.orElse(names.get(0));
    SettingsErrors mistakes = new SettingsErrors(file);
    SettingsGroup root = SettingsGroup.of(new YamlFile(file), mistakes);
    SettingsGroup group =
        Objects.requireNonNull(root.group("clusters").groups(root.group("defaults")).get(name));
    return new NamedCluster(name, group, mistakes, new SecretReader(environment));
  }

  public String name() {
    return name;
  }

  public List<String> endpoints() {
    return checked(group.group("source").list("endpoints", Function.identity()));
  }

  /** The name and endpoints by which a repository knows the cluster. Reads no secrets. */
  public ConfiguredCluster identity() {
    return ConfiguredCluster.here(
        Optional.of(name), checked(group.group("source").list("endpoints", Endpoint::parse)));
  }

  /** The same for the destination of a migration, if the settings name one. */
  public Optional<ConfiguredCluster> identityAfterMove() {
    return Optional.of(checked(group.group("moves-to").list("endpoints", Endpoint::parse)))
        .filter(endpoints -> !endpoints.isEmpty())
        .map(endpoints -> ConfiguredCluster.here(Optional.of(name), endpoints));
  }

  /** Reads how to connect to the cluster. */
  public ClientOptions source() {
    return checked(new ClusterSettingsReader(secrets).source(group.group("source"))).orElseThrow();
  }

  /** A setting of {@code source}, such as {@code cacert}, as it is written. */
  public Optional<String> source(String setting) {
    return checked(group.group("source").text(setting));
  }

  public Optional<String> password() {
    return checked(secrets.find(group.group("source"), "password")).map(ReloadingSecret::value);
  }

  /** The prefix of the keys that are backed up, as it is written. */
  public Optional<String> prefix() {
    return checked(group.text("prefix"));
  }

  public String repositoryAddress() {
    return checked(
            group.isText("repository")
                ? group.text("repository")
                : group
                    .group("repository")
                    .required("address", "write address: s3://bucket/prefix", Function.identity()))
        .orElseThrow();
  }

  /** The address of the keyset. */
  public Optional<String> keyset() {
    return group.isText("repository")
        ? Optional.empty()
        : checked(group.group("repository").text("keyset"));
  }

  /** Empty if they are left to the environment. */
  public Optional<ObjectStoreCredentials> credentials() {
    return group.isText("repository")
        ? Optional.empty()
        : checked(new ClusterSettingsReader(secrets).credentials(group.group("repository")));
  }

  /** Reads the repository's address, credentials and keys. */
  public RepositorySettings repository() {
    return checked(new ClusterSettingsReader(secrets).repository(group)).orElseThrow();
  }

  /** Reads who is told about the cluster. */
  public NotifySettings notifications() {
    return checked(
        new AlarmSettingsReader(secrets)
            .notifications(group, ClusterSettingsReader.flushPolicy(group)));
  }

  /** The stock etcd for drills. */
  public Optional<Path> etcdBinary() {
    return checked(group.value("etcd-binary", FilePaths::parse));
  }

  /** The retention policy; empty if nothing expires. */
  public Optional<RetentionPolicy> keep() {
    return checked(group.values("keep", RetentionPolicy::parse)).stream()
        .reduce(RetentionPolicy::and);
  }

  public boolean expiresPredecessors() {
    return checked(group.value("expire-predecessors", Booleans::required)).orElse(false);
  }

  /** How old the newest point gets while nothing holds up the agent, allowing for a slow upload. */
  public Duration usualDelay() {
    return checked(ClusterSettingsReader.flushPolicy(group)).idleInterval().plusSeconds(10);
  }

  /** How old the newest point of a backup that works can be. */
  public Duration longestDelay() {
    FlushPolicy flush = ClusterSettingsReader.flushPolicy(group);
    return Comparators.max(
        checked(AlarmSettingsReader.after(group.group("notify"), flush)),
        flush.idleInterval().multipliedBy(2));
  }

  private <T> T checked(T value) {
    mistakes.check();
    return value;
  }
}
