package io.lodestone.backup.setup;

import com.google.common.collect.Maps;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.SettingsWriter;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.Credentials;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.SecretSource;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * New settings of an agent for one cluster, with the files of their secrets. Immutable.
 *
 * @param name the cluster's name
 * @param keyset the address of the keys; empty for a backup that is not encrypted
 * @param keepsAgent whether the kept files include these settings and their secrets
 * @param urls of the receivers of notifications, by their names in the settings
 * @param command the program that gets notifications
 * @param etcdBinary the stock etcd for drills
 */
record SettingsDraft(
    Path file,
    String name,
    ClientOptions source,
    String repository,
    Optional<ObjectStoreCredentials> credentials,
    Optional<String> keyset,
    boolean keepsFiles,
    boolean keepsAgent,
    RetentionPolicy keep,
    Map<String, String> urls,
    Optional<Path> command,
    Optional<Path> etcdBinary) {
  /** Such a secret is in {@code agent.env}, so another cluster's backup must not keep that. */
  private static final Pattern SECRET_IN_VARIABLE =
      Pattern.compile("(?m)^[^#\\n]*(-env[\"']?:|keyset[\"']?: *[\"']?env:)");

  /** Where a secret of a cluster is kept, beside its settings. */
  static Path secretFile(Path settings, String cluster, String secret) {
    return settings.resolveSibling(cluster + "." + secret);
  }

  /** The content of each file that the settings refer to, except for the keyset. */
  Map<Path, String> secrets() {
    Map<Path, String> secrets = new LinkedHashMap<>();
    source.credentials().ifPresent(login -> secrets.put(secret("password"), login.password()));
    credentials.ifPresent(
        keys -> {
          secrets.put(secret("access-key"), keys.accessKey());
          secrets.put(secret("secret-key"), keys.secretKey());
        });
    urls.forEach((receiver, url) -> secrets.put(secret(receiver), url));
    return secrets;
  }

  private Path secret(String setting) {
    return secretFile(file, name, setting);
  }

  String toYaml() {
    return SettingsWriter.draft(name, entry(keepsAgent ? agentFiles() : List.of()));
  }

  /**
   * Returns the text of existing settings with this cluster. No backup gets the secrets of another
   * cluster, whose keyset may have other owners. If a user has left the settings out of a backup,
   * the new one leaves them out as well.
   */
  String addedTo(AgentSettings existing) {
    Optional<Path> taken =
        NamedPaths.inText(existing.text()).stream()
            .map(named -> Path.of(named.path()))
            .filter(secrets()::containsKey)
            .findFirst();
    if (taken.isPresent()) {
      throw new InvalidConfigException(
          "another cluster in " + file + " uses " + taken.get(),
          "choose another name for this one");
    }
    boolean keepsSettings =
        keepsAgent
            && !SECRET_IN_VARIABLE.matcher(existing.text()).find()
            && existing.clusters().stream().noneMatch(this::omitsSettings);
    return new SettingsWriter(existing)
        .withCluster(name, entry(keepsSettings ? agentFiles() : List.of()))
        .text();
  }

  private boolean omitsSettings(AgentSettings.Cluster other) {
    List<String> kept = ClusterValues.keptFiles(other);
    return !kept.isEmpty() && !kept.contains(file.toString());
  }

  private List<Path> agentFiles() {
    return Stream.concat(
            Stream.of(file, file.resolveSibling(AgentUnit.ENVIRONMENT)),
            secrets().keySet().stream())
        .toList();
  }

  private SettingsWriter.NewCluster entry(List<Path> agentFiles) {
    return new SettingsWriter.NewCluster(
        sourceAccess(),
        repositoryReference(),
        Optional.of(agentFiles).filter(any -> keepsFiles),
        keep,
        etcdBinary,
        Maps.toMap(urls.keySet(), this::saved),
        command);
  }

  private ClusterAccess sourceAccess() {
    return ClusterAccess.of(source)
        .withLogin(
            new ClusterLogin(
                source.credentials().map(Credentials::user),
                file.toString(),
                source.credentials().map(any -> saved("password"))));
  }

  private RepositoryReference repositoryReference() {
    return new RepositoryReference(
        repository,
        keyset,
        credentials.map(
            any ->
                new RepositoryReference.BucketKeys(
                    saved("access-key"), saved("secret-key"), Optional.empty())));
  }

  private SecretSource saved(String setting) {
    return new SecretSource.InFile(secret(setting));
  }
}
